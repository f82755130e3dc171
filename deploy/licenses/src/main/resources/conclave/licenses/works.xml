<?xml version="1.0" encoding="UTF-8"?>
<!--
  Everything that Conclave ships. The build fails for a jar that no "is" matches.

  is         the jars that are this work: group:artifact, with * for any text; several are separated by spaces
  in         the jars that contain a copy of this work
  license    an SPDX expression; the folder "spdx" has the text of each identifier
  copyright  the holders, separated by semicolons
  text       a file in "upstream", for a work whose jar lacks its licence or notice
  purl       the package URL of a contained work; without a version, that of its POM in the jar is added

  The licences and notices in a jar's META-INF are added without an entry here.
-->
<works>
  <work name="Conclave" is="conclave:*" license="Apache-2.0" copyright="The Conclave developers"/>

  <work name="Ace" in="conclave:conclave-console" purl="pkg:npm/ace-builds@${ace.version}" license="BSD-3-Clause"
        copyright="2010 Ajax.org B.V." source="https://github.com/ajaxorg/ace"/>
  <work name="HTM" in="conclave:conclave-console" purl="pkg:npm/htm@${htm.version}" license="Apache-2.0"
        copyright="2018 Google Inc." source="https://github.com/developit/htm"/>
  <work name="Preact" in="conclave:conclave-console" purl="pkg:npm/preact@${preact.version}" license="MIT"
        copyright="2015-present Jason Miller" source="https://github.com/preactjs/preact"/>
  <work name="uPlot" in="conclave:conclave-console" purl="pkg:npm/uplot@${uplot.version}" license="MIT"
        copyright="2022 Leon Sorokin" source="https://github.com/leeoniya/uPlot"/>

  <work name="Apache HttpComponents" is="org.apache.httpcomponents.*:*" license="Apache-2.0"
        copyright="The Apache Software Foundation" source="https://hc.apache.org"/>
  <work name="Public Suffix List" in="org.apache.httpcomponents.client5:httpclient5" license="MPL-2.0"
        copyright="Mozilla Foundation and contributors" source="https://github.com/publicsuffix/list"/>
  <work name="AWS SDK for Java" is="software.amazon.awssdk:*" license="Apache-2.0"
        copyright="Amazon.com, Inc. or its affiliates; 2006-2009 James Murty; 1998-2010 AOL Inc.; 2001-2020 The Apache Software Foundation"
        source="https://github.com/aws/aws-sdk-java-v2"/>
  <work name="Azure JSON" is="com.azure:azure-json" license="MIT"
        copyright="Microsoft Corporation" source="https://github.com/Azure/azure-sdk-for-java"/>
  <work name="Bouncy Castle" is="org.bouncycastle:*" license="MIT"
        copyright="The Legion of the Bouncy Castle Inc." source="https://github.com/bcgit/bc-java"/>

  <work name="Jackson" is="tools.jackson.core:jackson-core" in="software.amazon.awssdk:third-party-jackson-core com.azure:azure-json"
        purl="pkg:maven/com.fasterxml.jackson.core/jackson-core" license="Apache-2.0"
        copyright="2007- Tatu Saloranta" source="https://github.com/FasterXML/jackson-core"/>
  <work name="Jackson jr" is="tools.jackson.jr:jackson-jr-objects" license="Apache-2.0"
        copyright="2007- Tatu Saloranta" source="https://github.com/FasterXML/jackson-jr"/>
  <work name="FastDoubleParser" in="*:*jackson-core" license="MIT AND BSL-1.0 AND BSD-2-Clause"
        copyright="2024 Werner Randelshofer; 2022 Daniel Lemire; 2021 The fast_float authors; 2020 Tim Buktu"
        source="https://github.com/wrandelshofer/FastDoubleParser"/>
  <work name="Schubfach" in="*:*jackson-core" license="MIT"
        copyright="2018-2020 Raffaello Giulietti" source="https://github.com/c4f7fcce9cb06515/Schubfach"/>

  <work name="JCTools" is="org.jctools:jctools-core" in="io.netty:netty-common" purl="pkg:maven/org.jctools/jctools-core"
        license="Apache-2.0" copyright="Nitsan Wakart and the JCTools contributors" source="https://github.com/JCTools/JCTools"/>
  <work name="JLine, with its native libraries" is="org.jline:*" license="BSD-3-Clause" text="jline.txt"
        copyright="The original author or authors of JLine" source="https://github.com/jline/jline3"/>
  <work name="JSpecify" is="org.jspecify:jspecify" license="Apache-2.0"
        copyright="The JSpecify Authors" source="https://github.com/jspecify/jspecify"/>
  <work name="Logback" is="ch.qos.logback:*" license="EPL-2.0 OR LGPL-2.1-only"
        copyright="QOS.ch" source="https://github.com/qos-ch/logback"/>

  <work name="Microsoft Authentication Library for Java" is="com.microsoft.azure:msal4j" license="MIT"
        copyright="Microsoft Corporation" source="https://github.com/AzureAD/microsoft-authentication-library-for-java"/>
  <work name="Netty, with its native libraries" is="io.netty:*" license="Apache-2.0" text="netty.txt"
        copyright="The Netty Project; The Apache Software Foundation; Twitter, Inc." source="https://github.com/netty/netty"/>
  <work name="BoringSSL" in="io.netty:netty-tcnative-boringssl-static" license="Apache-2.0"
        purl="pkg:github/google/boringssl@0226f30467f540a3f62ef48d453f93927da199b6"
        copyright="The BoringSSL Authors; The OpenSSL Project Authors" source="https://github.com/google/boringssl"/>
  <work name="Apache Portable Runtime" in="io.netty:netty-tcnative-boringssl-static" purl="pkg:github/apache/apr@1.7.6"
        license="Apache-2.0" copyright="The Apache Software Foundation" source="https://apr.apache.org"/>
  <work name="Webbit" in="io.netty:netty-codec-http" license="BSD-3-Clause"
        copyright="2011 Joe Walnes, Aslak Hellesøy and contributors" source="https://github.com/joewalnes/webbit"/>
  <work name="jbzip2, libdivsufsort and jfastlz" in="io.netty:netty-codec-compression" license="MIT"
        copyright="2010-2011 Matthew J. Francis and contributors; 2003-2008 Yuta Mori; 2009 William Kinney"/>
  <work name="HPACK of hyper and nghttp2" in="io.netty:netty-codec-http2" license="MIT"
        copyright="2014 Cory Benfield; 2012-2016 Tatsuhiro Tsujikawa and the nghttp2 contributors"/>

  <work name="picocli" is="info.picocli:picocli" license="Apache-2.0"
        copyright="Remko Popma" source="https://github.com/remkop/picocli"/>
  <work name="Protocol Buffers" is="com.google.protobuf:protobuf-java" license="BSD-3-Clause" text="protobuf.txt"
        copyright="2008 Google Inc." source="https://github.com/protocolbuffers/protobuf"/>
  <work name="Reactive Streams" is="org.reactivestreams:reactive-streams" license="MIT-0"
        copyright="The Reactive Streams contributors" source="https://github.com/reactive-streams/reactive-streams-jvm"/>
  <work name="SLF4J" is="org.slf4j:slf4j-api" in="io.netty:netty-common" license="MIT"
        copyright="2004-2023 QOS.ch" source="https://github.com/qos-ch/slf4j"/>
  <work name="SnakeYAML Engine" is="org.snakeyaml:snakeyaml-engine" license="Apache-2.0"
        copyright="SnakeYAML; Google Inc." source="https://bitbucket.org/snakeyaml/snakeyaml-engine"/>

  <work name="snappy-java" is="org.xerial.snappy:snappy-java" license="Apache-2.0" text="snappy-java.txt"
        copyright="Taro L. Saito; The Apache Software Foundation" source="https://github.com/xerial/snappy-java"/>
  <work name="Snappy" in="org.xerial.snappy:snappy-java" purl="pkg:github/google/snappy@1.1.10" license="BSD-3-Clause" text="snappy.txt"
        copyright="2011 Google Inc." source="https://github.com/google/snappy"/>
  <work name="Bitshuffle" in="org.xerial.snappy:snappy-java" purl="pkg:github/kiyo-masui/bitshuffle@0.3.4" license="MIT" text="bitshuffle.txt"
        copyright="2014 Kiyoshi Masui" source="https://github.com/kiyo-masui/bitshuffle"/>

  <work name="Spring Security Crypto" is="org.springframework.security:spring-security-crypto" license="Apache-2.0"
        copyright="The original author or authors of Spring Security" source="https://github.com/spring-projects/spring-security"/>
  <work name="jBCrypt" in="org.springframework.security:spring-security-crypto" license="ISC"
        copyright="2006 Damien Miller &lt;djm@mindrot.org&gt;" source="https://www.mindrot.org/projects/jBCrypt/"/>
  <work name="Tink" is="com.google.crypto.tink:tink" license="Apache-2.0"
        copyright="Google LLC" source="https://github.com/tink-crypto/tink-java"/>
</works>
