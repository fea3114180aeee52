using Orchestrator.Manager.Alerts;
using Orchestrator.Manager.Problems;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model.Alerts;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Tests.Simulation.Volumes.Nodes;

namespace Orchestrator.Tests.Simulation.Alerts;

/// <summary>The power cut of the leader of three managers, which runs a database with two volumes.</summary>
public sealed class PowerCutTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void A_failover_is_one_problem_at_any_time_with_one_notification_and_one_at_its_end(ulong seed)
    {
        using var cluster = new WatchedCluster(seed);
        var lost = cluster.CutLeader();
        cluster.RunFor(300);
        var away = Assert.Single(cluster.Open).Rendered();
        Assert.Equal(("NodeDown", ProblemSeverity.Warning), (away.Code, away.Severity));
        var sent = Assert.Single(Assert.Single(cluster.Sent).Firing);
        Assert.Equal(($"node {away.Subject} is down, and its services run on other nodes", false), (sent.Summary, sent.IsCritical));
        Assert.Matches("brought back db; the writes between .* are missing in volumes data, log; the quorum", sent.Reason);

        cluster.Start(lost);
        cluster.RunFor(300);
        var back = Assert.Single(cluster.Open).Rendered();
        Assert.Equal(("NodeFailedOver", ProblemSeverity.Warning), (back.Code, back.Severity));
        Assert.Contains("in data.diverged-1, log.diverged-1 on that node", back.Advice, StringComparison.Ordinal);
        Assert.Equal([(1, 0), (0, 1)], cluster.Sent.Select(one => (one.Firing.Count, one.Resolved.Count)));
        Assert.Equal(["VolumeDiverged data", "VolumeDiverged log", "VolumeWritesLost data", "VolumeWritesLost log"], cluster.VolumeEvents);
        Assert.Equal(1, cluster.MaxOpen);
        cluster.Db.CheckDisks();
    }

    [Fact]
    public void The_copies_of_an_idle_database_go_by_themselves_with_the_problem()
    {
        using var cluster = new WatchedCluster(1);
        cluster.Db.IsIdle = true;
        cluster.RunFor(30);
        var lost = cluster.CutLeader();
        cluster.RunFor(120);
        cluster.Db.IsIdle = false;
        cluster.Start(lost);
        cluster.RunFor(120);

        Assert.Empty(cluster.Open);
        Assert.All(cluster.Db.Lab.State.Volumes.Values, volume => Assert.Empty(volume.FormerCopies));
        Assert.Empty(cluster.Db.Lab.State.ProblemRecords.Keys);
        Assert.Equal(2, cluster.Sent.Count);
        cluster.Db.CheckDisks();
    }

    [Fact]
    public void An_equal_copy_stays_while_another_volume_of_its_group_has_other_data()
    {
        using var cluster = new WatchedCluster(1);
        cluster.Db.IsIdle = true;
        cluster.RunFor(30);
        var lost = cluster.CutLeader();
        Rows.Write(lost.DataOf("log"), $"{Rows.Read(lost.DataOf("log"))}late ");
        cluster.RunFor(120);
        cluster.Start(lost);
        cluster.RunFor(120);

        Assert.EndsWith("are missing in volume log", Assert.Single(cluster.Open).Rendered().Message, StringComparison.Ordinal);
        Assert.All(cluster.Db.Lab.State.Volumes.Values, volume => Assert.NotNull(Assert.Single(volume.FormerCopies).KeptAs));

        cluster.Db.Lab.Complete(() => lost.RemoveVolumeAsync("log.diverged-1"));
        cluster.RunFor(30);
        Assert.All(cluster.Db.Lab.State.Volumes.Values, volume => Assert.Empty(volume.FormerCopies));
        Assert.Equal("NodeFailedOver", Assert.Single(cluster.Open).Code);
    }

    /// <summary>Evaluates the problems and alerts every five seconds, as the leader's loop does. No notification is delivered.</summary>
    private sealed class WatchedCluster : IDisposable
    {
        private readonly DateTimeOffset began;
        private ProblemFinder finder;
        private AlertTimers timers = AlertTimers.None;

        internal WatchedCluster(ulong seed)
        {
            Db = new(seed, copies: 1, shape: (3, 0)) { IsFaultless = false };
            Db.Rest();
            var swarm = Db.Lab.State.Swarm!;
            var spec = swarm.Spec with { Notifications = new() { Receivers = [new() { Url = "https://a/b" }] } };
            Assert.Null(Db.Lab.Do(now => new UpdateSwarm(swarm.Version.Index, spec) { At = now }).Refusal);
            (began, finder) = (Db.Lab.Now, CreateFinder());
        }

        internal DatabaseLab Db { get; }

        internal List<ClusterProblem> Open => [.. finder.Report().Problems.Where(problem => problem.NeedsPerson)];

        internal int MaxOpen { get; private set; }

        /// <summary>The notifications that have more than <see cref="VolumeEvents"/>.</summary>
        internal List<Notification> Sent =>
            [.. Db.Lab.State.Notifications.Values.Where(sent => sent.Resolved.Count > 0 || !sent.Firing.All(IsVolumeEvent))];

        internal IEnumerable<string> VolumeEvents => Db.Lab.State.Notifications.Values.SelectMany(sent => sent.Firing).Where(IsVolumeEvent)
            .Select(alert => $"{alert.Code} {alert.Name}").Order(StringComparer.Ordinal);

        /// <summary>The cut comes right after a write. The next leader remembers nothing.</summary>
        internal SimulatedNode CutLeader()
        {
            var lost = Db.Primary;
            Db.Lab.Transfer(lost.Number);
            RunFor(10);
            var writes = Db.WriteTimes.Count;
            Db.Lab.Until(_ => Db.IsIdle || Db.WriteTimes.Count > writes, TimeSpan.FromSeconds(5), "the database has written");
            lost.PowerOff();
            Db.Lab.RunManagers([.. Db.Nodes.Where(node => node.HasDaemon).Select(node => node.Number)]);
            (finder, timers) = (CreateFinder(), AlertTimers.None);
            return lost;
        }

        internal void Start(SimulatedNode node)
        {
            node.Start();
            RunFor(5);
        }

        internal void RunFor(int seconds)
        {
            for (var passed = 0; passed < seconds; passed += 5)
            {
                Db.Lab.RunFor(TimeSpan.FromSeconds(5));
                var report = finder.Report();
                MaxOpen = Math.Max(MaxOpen, report.Problems.Count(problem => problem.NeedsPerson));
                (var alerts, timers) = AlertPlan.Plan(report, timers, Db.Lab.Now - began);
                foreach (var command in new Command?[] { alerts, ProblemRecordPlan.Plan(report, alerts, timers) }.OfType<Command>())
                    Assert.Null(Db.Lab.Do(command).Refusal);
            }
        }

        public void Dispose() => Db.Dispose();

        private static bool IsVolumeEvent(Alert alert) => alert is { IsEvent: true, Kind: ProblemSubject.Volume };

        private ProblemFinder CreateFinder() => new(() => Db.Lab.State, View, Db.Lab.Time);

        private ManagersView View()
        {
            var leader = Db.Nodes.First(node => node.HasDaemon).Id;
            var members = Db.Nodes.Select(node => new ManagerMember(new((ulong)node.Number), node.Id, Votes: true, node.HasDaemon));
            return new(leader, leader, [.. members]);
        }
    }
}
