/*
 * Permissions: no session ends while its client is certain of it. See
 * docs/internals/decisions/sessions.md; docs/internals/model-checking.md has the bounds.
 *
 * The model has one session, the member that serves it, that member's leader, and any number of
 * later leaders. Each time is an age or a time left, on one machine's clock. Time may pass between
 * any two steps, which stands for pauses, slow links and cut links.
 */

/* Bounds, in units of time */
#ifndef VOTERS
#define VOTERS 3
#endif
#ifndef PERMISSION
#define PERMISSION 2          /* Heartbeat.MAX_PERMISSION_MS */
#endif
#ifndef TIMEOUT
#define TIMEOUT 3             /* of the session */
#endif
#define OLD_REPORT 2          /* A report of this age shows nothing. */

/* -DWITHOUT=A drops a condition or a rule, and -DWITHOUT=A+B drops two. */
#ifndef WITHOUT
#define WITHOUT 0
#endif
#define HAS(rule) (((WITHOUT) & (rule)) == 0)

/* Conditions */
#define BOUNDED_DRIFT     1       /* clocks differ by no more than the margins allow */
#define ALL_HEARTBEATS    2       /* the member has heartbeats, so it needs a permission */

/* Rules of the code */
#define HANDSHAKE_LIMIT   4       /* a member doesn't answer a handshake after a whole timeout */
#define QUORUM_ECHO       8       /* the leader's permission needs the echoes of a quorum */
#define ECHO_SENT         16      /* it counts from the sending of the echoed heartbeat */
#define REPLY_SENT        32      /* a learner's permission counts from its reply's sending */
#define WITHIN_LEADERS    64      /* it never outlasts the leader's */
#define AWAITS_REPORTS    128     /* the leader waits for the learner's report of activity */
#define REPORT_TIME       256     /* a report ends at its sending, not at its arrival */
#define LOST_REPORTS      512     /* a disconnected learner may answer until its permission ends */
#define AWAITS_MOVE       1024    /* so may a learner that hasn't applied the session's move */
#define NO_REVIVAL        2048    /* a member closes a connection that was silent for the timeout */
#define NO_EXTENSION      4096    /* a learner's own pause doesn't extend a global session */
#define CLOSES_OVERDUE    8192    /* it closes a connection that has waited for too long */
#define CLAIM             16384   /* after an election, it waits for the answer to its claim */
#define EARLIER_TERMS     32768   /* a new leader adds a permission to each first timeout */
#define PERMISSION_MARGIN 65536   /* ActivityReports.withDrift in Permissions.send */
#define REPORT_MARGIN     131072  /* the same in Permissions.received */
#define TIMEOUT_MARGIN    262144  /* the same in SessionTimeouts.isPostponed */
#define TERM_MARGIN       524288  /* the same in QuorumContact.begin */

#define MARGIN(rule) (HAS(rule) -> 1 : 0)
#define MIN(a, b)    ((a) < (b) -> (a) : (b))
#define MAX(a, b)    ((a) > (b) -> (a) : (b))
#define EXPIRY       (TIMEOUT + MARGIN(TIMEOUT_MARGIN))
#define OVERDUE      ((TIMEOUT + 2) / 3)
#define NO_STAMP     PERMISSION

/* The client */
short certain;                  /* time left of certainFor() */

/* Its member */
mtype = { LOOKS, FOLLOWS, LEADS };
mtype = { CLOSED, HANDSHAKE, OPEN, LAPSED, PAUSED, CLAIMED };
mtype role = LOOKS;
mtype connection = CLOSED;
short waited;                   /* age of the connection's wait, unless it is OPEN or CLOSED */
short permitted;                /* time left of ElectionPause.answersUntilMs */
short heardHere;                /* age of SessionExpiry.Handle.heardMs */
bool isActive;                  /* the next answer to a PING lists the session */
short reportAge = OLD_REPORT;   /* age of Reported.untilMs */

/* The link between the member and its leader. A packet replaces an earlier one of its kind. */
mtype = { CURRENT, DEPOSED, BROKEN };
mtype link = BROKEN;            /* DEPOSED: a later leader exists; BROKEN: no more packets leave */
short heartbeat;                /* time left of the permission in it, on the member's clock */
bool hasReply;
short replyAge = NO_STAMP;      /* on the member's clock */
bool replyCovers;               /* its report reaches one timeout beyond the leader's heardMs */
bool replyHasMove;              /* its appliedZxid includes the session's move */
bool reportsActivity;           /* an answer to a PING lists the session */

/* The member's leader */
short stampSent = NO_STAMP;     /* ages of Permissions.Stamp; the first on the member's clock */
short stampReceived = NO_STAMP;
short deposed;                  /* time since a quorum has accepted a later epoch */
bool hasLateEcho;

/* The latest leader, which may be the same */
mtype = { OWNED, MOVED, MOVE_APPLIED, UNOWNED };
mtype source = UNOWNED;         /* Entry.source and moveZxid, as they concern the link */
short heard;                    /* age of the later of heardMs and earlierTermsEndMs */
short granted = -EXPIRY;        /* time left of Permissions.Learner.permittedUntilMs */
bool isCovered;                 /* Learner.reported reaches one timeout beyond heardMs */
bool isExpired;                 /* CloseSession is proposed, and may be committed at any time */

byte drifts;                    /* how often some clocks have gained a unit */
byte choice;                    /* a step's parameter; 0 between steps */

#define IS_PERMITTED (permitted > 0 || !HAS(ALL_HEARTBEATS))
#define HAS_SESSION  (connection != CLOSED && connection != HANDSHAKE)
#define IS_ELECTING  (connection == PAUSED || connection == CLAIMED)

/* Permissions.Learner.mayHaveAnswered, without the times */
#define IS_UNREPORTED (!isCovered && (source == OWNED || source != UNOWNED && HAS(AWAITS_MOVE)))

/* QuorumContact.ofQuorum: whether a quorum can have echoed a heartbeat of that age */
#define IS_CONFIRMED(age) (link == CURRENT || (age) >= deposed || !HAS(QUORUM_ECHO) || hasLateEcho)

inline check() { assert(!isExpired || certain == 0) }

inline close() { connection = CLOSED; waited = 0; heardHere = 0 }

/* SessionTimeouts.touch. Earlier terms and links stay in force while the member may use them. */
inline touchAtLeader() {
  heard = (link == CURRENT -> 0 : MIN(heard, 0));
  isCovered = false; replyCovers = false
}

inline recordActivity() {
  heardHere = 0;
  if
  :: role == LEADS && link == CURRENT -> touchAtLeader()
  :: role == FOLLOWS && link == CURRENT -> isActive = true
  :: else
  fi
}

/* DeliveryGate.checkPermission, ClientSession.touch */
inline touch() {
  if
  :: connection == OPEN && !IS_PERMITTED -> connection = LAPSED; waited = -permitted
  :: else
  fi;
  if
  :: heardHere < TIMEOUT || !HAS(NO_REVIVAL) -> recordActivity()
  :: else -> close()
  fi
}

inline forgetReports() {
  source = UNOWNED; granted = -EXPIRY; isCovered = false; isActive = false; reportAge = OLD_REPORT;
  replyCovers = false; replyHasMove = false; reportsActivity = false
}

/* Permissions.closed, SessionTimeouts.touchAll */
inline breakLink() {
  heard = (IS_UNREPORTED && HAS(LOST_REPORTS) -> MIN(heard, -granted) : heard);
  forgetReports();
  link = BROKEN; hasReply = false; replyAge = NO_STAMP; stampSent = NO_STAMP;
  stampReceived = NO_STAMP; deposed = 0; hasLateEcho = false
}

/* QuorumContact.begin. The new leader's history may lack an expiry that wasn't committed. */
inline beginTerm() {
  heard = (HAS(EARLIER_TERMS) -> -(PERMISSION + MARGIN(TERM_MARGIN)) : 0);
  isExpired = isExpired && choice == 0;
  choice = 0;
  forgetReports()
}

/* One unit of time passes on the clocks whose bits are set in the choice. */
#define CLIENTS (choice & 1)
#define MEMBERS ((choice & 2) >> 1)
#define LEADERS (role == LEADS -> MEMBERS : (choice & 4) >> 2)
#define LATESTS (link == CURRENT -> LEADERS : (choice & 8) >> 3)
inline tick() {
  certain = MAX(certain - CLIENTS, 0);
  if
  :: connection == HANDSHAKE -> waited = MIN(waited + MEMBERS, TIMEOUT)
  :: connection == LAPSED || IS_ELECTING -> waited = MIN(waited + MEMBERS, OVERDUE)
  :: else
  fi;
  heardHere = (HAS_SESSION -> MIN(heardHere + MEMBERS, TIMEOUT) : 0);
  permitted = MAX(permitted - MEMBERS, -OVERDUE);
  heartbeat = (HAS(REPLY_SENT) -> MAX(heartbeat - MEMBERS, 0) : heartbeat);
  reportAge = MIN(reportAge + MEMBERS, OLD_REPORT);
  replyAge = MIN(replyAge + MEMBERS, NO_STAMP);
  stampSent = MIN(stampSent + MEMBERS, NO_STAMP);
  stampReceived = stampReceived + LEADERS;
  if
  :: stampSent == NO_STAMP || stampReceived >= NO_STAMP ->
    stampSent = NO_STAMP; stampReceived = NO_STAMP
  :: else
  fi;
  deposed = (link == DEPOSED -> MIN(deposed + LEADERS, PERMISSION) : 0);
  granted = MAX(granted - LEADERS, -EXPIRY);
  heard = MIN(heard + LATESTS, EXPIRY + OLD_REPORT);
  choice = 0
}

active proctype Ensemble() {
  do
  :: d_step { printf("time passes\n"); choice = 15; tick() }

  /* Some clocks gain one unit. Each margin is one unit, so it covers that once. */
  :: atomic { drifts < (HAS(BOUNDED_DRIFT) -> 1 : 2) -> select(choice : 1 .. 14);
      d_step { printf("time passes on the clocks %d\n", choice); drifts++; tick() } }

  /* ClientSession.processFrame. A ping that takes time only makes the client less certain. */
  :: d_step { HAS_SESSION ->
      printf("the client pings\n");
      touch();
      if
      :: connection == OPEN -> printf("the member answers\n"); certain = TIMEOUT; check()
      :: IS_ELECTING && waited == OVERDUE && HAS(CLOSES_OVERDUE) -> close()
      :: else
      fi }

  /* DeliveryGate.poll, closeOverdue, releaseUnlessPaused */
  :: d_step { connection == LAPSED && IS_PERMITTED ->
      printf("the member has a permission again\n");
      if
      :: waited == OVERDUE && HAS(CLOSES_OVERDUE) -> close()
      :: else -> connection = OPEN; waited = 0; touch()
      fi }

  /* SessionExpiry.noticePause */
  :: d_step { heardHere > 0 && role == FOLLOWS && !HAS(NO_EXTENSION) ->
      printf("the member extends the session after a pause\n");
      recordActivity() }

  /* LeaderRole.revalidate, or a new session. The client has left its last connection. */
  :: d_step { link == CURRENT && !isExpired && !IS_ELECTING ->
      printf("the leader accepts a handshake\n");
      close(); connection = HANDSHAKE; replyHasMove = false;
      source = (role == FOLLOWS -> OWNED : UNOWNED);
      touchAtLeader() }

  /* SessionTable.renew or created, Handshake.answered */
  :: d_step { connection == HANDSHAKE && IS_PERMITTED && (role == FOLLOWS || !isExpired) &&
        (waited < TIMEOUT || !HAS(HANDSHAKE_LIMIT)) ->
      printf("the client is connected\n");
      certain = MAX(certain, TIMEOUT - waited); check();
      connection = OPEN; waited = 0; recordActivity() }

  /* LeaderRole.revalidate, for an attempt that the client has given up at another member */
  :: d_step { role == FOLLOWS && link == CURRENT && !isExpired ->
      printf("the leader moves the session away\n");
      source = MOVED; replyHasMove = false; touchAtLeader() }

  /* SessionTable.moveApplied */
  :: d_step { source == MOVED ->
      printf("the member applies the move\n");
      source = MOVE_APPLIED; close() }

  /* LearnerRole.touchedSessions */
  :: d_step { role == FOLLOWS && link == CURRENT ->
      printf("the member answers a PING\n");
      reportsActivity = reportsActivity || isActive; isActive = false; reportAge = 0 }

  /* LeaderWatch.reply. It echoes the leader's present, which is the latest possible time. */
  :: d_step { role == FOLLOWS && link != BROKEN ->
      printf("the member replies\n");
      hasReply = true; replyAge = 0;
      replyCovers = reportAge < OLD_REPORT && heard - reportAge - MARGIN(REPORT_MARGIN) >= EXPIRY;
      replyHasMove = source == MOVE_APPLIED && !isActive }

  /* LearnerLinks.fromLearner, Permissions.received */
  :: d_step { hasReply ->
      printf("the leader receives the reply\n");
      if
      :: reportsActivity -> touchAtLeader()
      :: else
      fi;
      isCovered = isCovered || replyCovers || !HAS(REPORT_TIME) && heard >= EXPIRY;
      source = (replyHasMove -> UNOWNED : source);
      stampSent = replyAge; stampReceived = (replyAge < NO_STAMP -> 0 : NO_STAMP);
      hasReply = false; replyAge = NO_STAMP;
      replyCovers = false; replyHasMove = false; reportsActivity = false }

  /* QuorumContact.update, Permissions.send. The choice is the age of the quorum's echo. */
#define END (PERMISSION - (HAS(WITHIN_LEADERS) -> MAX(choice, stampReceived) : stampReceived))
  :: atomic { stampSent < NO_STAMP -> select(choice : 0 .. PERMISSION);
      d_step {
        if
        :: IS_CONFIRMED(choice) ->
          printf("the leader sends a heartbeat\n");
          granted = (link == CURRENT -> MAX(granted, END) : granted);
          heartbeat = MAX(heartbeat, END + stampReceived - MARGIN(PERMISSION_MARGIN) - stampSent);
          hasLateEcho = false
        :: else
        fi;
        choice = 0 } }

  /* LeaderWatch.received */
  :: d_step { heartbeat > 0 ->
      printf("the member receives the heartbeat\n");
      permitted = MAX(permitted, heartbeat); heartbeat = 0 }

  /* QuorumContact.permittedUntilMs */
  :: d_step { role == LEADS ->
      printf("the leading member counts echoes\n");
      permitted = MAX(permitted, PERMISSION - (IS_CONFIRMED(0) -> 0 : deposed));
      hasLateEcho = false }

  /* SessionTimeouts.isPostponed, QuorumContact.areMissing, Permissions.areMissing */
  :: d_step { !isExpired && heard >= EXPIRY &&
        !(HAS(AWAITS_REPORTS) && IS_UNREPORTED && granted > -EXPIRY) ->
      printf("the latest leader expires the session\n");
      isExpired = true; check() }

  /* LearnerLinks.learnerDisconnected, Leading.stepDown */
  :: d_step { role == FOLLOWS && link != BROKEN ->
      printf("the leader closes the link, or steps down\n");
      breakLink() }

  /* ElectionPause.termEnded, SessionTable.beginTerm */
  :: d_step { role != LOOKS ->
      printf("the member leaves its role\n");
      breakLink();
      role = LOOKS; heartbeat = 0; permitted = 0; heardHere = 0;
      if
      :: HAS_SESSION -> connection = PAUSED
      :: else -> close()
      fi }

  /* LeaderRole.lead at another server. Its quorum lacks the voters that stay in the old term. */
#define STAYING (role == FOLLOWS && link != BROKEN -> 2 : 1)
  :: atomic { 2 * (VOTERS - STAYING) > VOTERS -> select(choice : 0 .. 1);
      d_step {
        printf("another server is established\n");
        beginTerm();
        hasLateEcho = hasLateEcho || link == CURRENT && !HAS(ECHO_SENT);
        link = (link == CURRENT -> DEPOSED : link) } }

  /* LeaderRole.lead, SessionTable.monitorAll */
  :: atomic { role == LOOKS -> select(choice : 0 .. 1);
      d_step {
        printf("the member is established\n");
        beginTerm();
        role = LEADS; link = CURRENT; permitted = 0; heardHere = 0; waited = 0;
        connection = (connection == PAUSED && !isExpired -> OPEN : CLOSED) } }

  /* LearnerRole.start and serve */
  :: d_step { role == LOOKS ->
      printf("the member follows the latest leader\n");
      role = FOLLOWS; link = CURRENT; permitted = 0; heardHere = 0; reportAge = 0;
      if
      :: connection == PAUSED && !HAS(CLAIM) -> connection = OPEN; waited = 0
      :: else
      fi }

  /* SessionTable.claim. If it refuses, a commit closes the connection before the answer. */
  :: d_step { connection == PAUSED && link == CURRENT && source == UNOWNED && !isExpired ->
      printf("the leader accepts the claim\n");
      connection = CLAIMED; source = OWNED; touchAtLeader() }

  /* ElectionPause.proceed, DeliveryGate.process */
  :: d_step { connection == CLAIMED ->
      printf("the member resumes\n");
      connection = OPEN; waited = 0;
      if
      :: IS_PERMITTED -> touch()
      :: else -> connection = LAPSED; waited = -permitted
      fi }
  od
}
