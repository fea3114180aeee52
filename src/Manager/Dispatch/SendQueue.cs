namespace Orchestrator.Manager.Dispatch;

/// <summary>
/// The feeds that are marked and ready, and the rate at which they are served. A message and the report that follows it cost far more than
/// a task in them. So under load nodes wait for their turn, and each message then carries everything that has gathered.
/// </summary>
internal sealed class SendQueue
{
    /// <summary>The highest rate of ordinary messages. As many are sent without delay after an idle second.</summary>
    internal const int MessagesPerSecond = 1000;

    /// <summary>This many urgent messages count as one ordinary message, and go ahead of it.</summary>
    private const int UrgentWeight = 4;

    /// <summary>
    /// The rate is divided by one for every so many tasks that change in a second, up to <see cref="MaxSlowdown"/>. More tasks are about to
    /// follow for the same nodes then, and the leader needs its processors for them.
    /// </summary>
    private const int ChangesPerSlowdown = 250;

    private const int MaxSlowdown = 8;

    private static readonly TimeSpan Burst = TimeSpan.FromSeconds(1);

    /// <summary>A pause lasts at least this long, so that the loop does not wake for each message.</summary>
    private static readonly TimeSpan MinPause = TimeSpan.FromMilliseconds(10);

    // A feed can be in several queues. Entries that are outdated are skipped.
    private readonly Queue<NodeFeed> opening = [];
    private readonly Queue<NodeFeed> urgent = [];
    private readonly Queue<NodeFeed> ordinary = [];
    private TimeSpan paidUntil;
    private TimeSpan lastTake;
    private (long Second, int Count, int Before) changes;
    private int urgentInSuccession;

    /// <summary>
    /// Back-pressure: ordinary messages wait while the nodes' reports on earlier ones are not stored yet, or these would time out.
    /// </summary>
    internal bool IsPaused { get; set; }

    /// <summary>The time from which more feeds are served; null if none waits.</summary>
    internal TimeSpan? WakeAt => urgent.Count + ordinary.Count == 0 ? null
        : (paidUntil - Burst > lastTake ? paidUntil - Burst : lastTake) + MinPause;

    internal void Add(NodeFeed feed)
    {
        (feed.IsUrgent ? urgent : ordinary).Enqueue(feed);
        if (feed.IsNew)
            opening.Enqueue(feed);
    }

    internal void CountChanges(int tasks, TimeSpan now)
    {
        var second = (long)now.TotalSeconds;
        changes = second == changes.Second ? changes with { Count = changes.Count + tasks }
            : (second, tasks, second == changes.Second + 1 ? changes.Count : 0);
    }

    /// <summary>Null if no feed waits, or if the rate allows no message now.</summary>
    internal NodeFeed? Take(TimeSpan now)
    {
        lastTake = now;
        CountChanges(0, now);
        while (paidUntil - now < Burst && Dequeue() is { } feed)
        {
            if (!feed.IsReady || !feed.IsMarked || feed.Node.Feed != feed)
                continue;
            var weight = feed.IsUrgent ? 1.0 / UrgentWeight : Math.Clamp(changes.Before / ChangesPerSlowdown, 1, MaxSlowdown);
            paidUntil = (paidUntil > now ? paidUntil : now) + (Burst / MessagesPerSecond * weight);
            return feed;
        }

        return null;
    }

    private NodeFeed? Dequeue()
    {
        // First messages go ahead: after a change of leader every stop waits for all nodes, so updates of the others gain nothing.
        while (!IsPaused && opening.TryDequeue(out var first))
        {
            if (first.IsNew)
                return first;
        }

        var hasOrdinary = ordinary.Count > 0 && !IsPaused;
        if (urgent.Count > 0 && (!hasOrdinary || urgentInSuccession < UrgentWeight))
        {
            urgentInSuccession++;
            return urgent.Dequeue();
        }

        if (!hasOrdinary)
            return null;
        urgentInSuccession = 0;
        return ordinary.Dequeue();
    }
}
