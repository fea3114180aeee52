using Orchestrator.Manager.Disks.State;
using Orchestrator.Manager.SharedFolders.State;
using Orchestrator.Manager.Standbys.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Masking;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;
using Orchestrator.Shared.Model.Problems;
using static Orchestrator.Shared.Model.Problems.ProblemTypes;

namespace Orchestrator.Manager.Problems;

/// <summary>Finds the problems of nodes and of the managers' quorum.</summary>
internal static class NodeProblems
{
    /// <summary>The time that a reboot may take.</summary>
    private static readonly TimeSpan PlannedStopTime = TimeSpan.FromMinutes(5);

    private static readonly TimeSpan CatchUpTime = TimeSpan.FromMinutes(1);

    /// <summary>Passes over all nodes only while one of them is neither ready nor down.</summary>
    /// <param name="unknown">Gets the keys of the problems that a worse one hides, such as the conditions of a node that is down.</param>
    internal static List<ClusterProblem> List(ClusterState state, ManagersView view, DateTimeOffset now, ISet<string> unknown)
    {
        var index = state.NodeIndex;
        var nodes = index.ByState.GetValueOrDefault((int)NodeState.Ready) + index.Down.Count < state.Nodes.Count
            ? state.Nodes.Values
            : index.Down.Values.Concat(index.Managers.Values).Concat(index.WithConditions.Values).DistinctBy(node => node.Id);
        List<ClusterProblem> problems = FindQuorum(state, view) is { } quorum ? [quorum] : [];
        if (view.Leader is null)
            unknown.Add($"{ProblemSubject.Cluster}/{QuorumAtRisk.Aspect}");
        var silent = nodes.Where(node => FindAbsence(node, view, now) is not null)
            .Select(node => node.DataPathAddr ?? node.Status.Addr).ToHashSet(StringComparer.Ordinal);
        foreach (var node in nodes)
        {
            if (FindAbsence(node, view, now) is { } absence)
                problems.Add(SilenceCauses.AddToAbsence(absence, state, view, node, now));
            var conditions = node.Status.Conditions.Where(condition => !PortProblems.IsAboutToEnd(state, node, condition))
                .Where(condition => !SharedFolderProblems.IsServerAway(state, condition) && !IsToldByAbsence(condition, silent))
                .Select(condition => WithDiskUsers(node, From(ProblemSubject.For(node), condition)))
                .Select(problem => WithMove(state, node, WithPromotion(state, node, problem)));
            if (node.Status.State == NodeState.Down)
                unknown.UnionWith(conditions.Select(problem => problem.Key)
                    .Where(key => !key.StartsWith(ProblemSubject.Cluster, StringComparison.Ordinal)));
            else
                problems.AddRange(conditions);
        }

        problems.AddRange([.. ListOwn(state, view).Where(own => !problems.Exists(stored => stored.Key == own.Key))]);
        BlameLeadersClock(state, view, problems);
        return problems;
    }

    /// <summary>The notice of a node that is in a planned stop, or has just come back from one.</summary>
    internal static ClusterProblem? FindRestart(Node node, DateTimeOffset now)
    {
        if (StoppedAt(node) is { } stopped && now - stopped < PlannedStopTime)
            return NodeRestarting.On(ProblemSubject.For(node), ("until", stopped + PlannedStopTime)) with { Since = stopped };
        return node.Status is { State: NodeState.Ready, LastShutdown: { } last } && now - last.Until < CatchUpTime
            ? NodeRestarting.On(ProblemSubject.For(node), ("back", last.Until)) with { Since = last.From }
            : null;
    }

    internal static ClusterProblem From(ProblemSubject node, NodeCondition condition)
    {
        var problem = FindCondition(condition.Type).On(node, ("part", condition.Subject), ("error", condition.Message));

        // The leader does this work. Its key stays the same when another node takes over.
        var isOfCluster = condition is { Type: ConditionTypes.NotificationFailing }
            or { Type: ConditionTypes.BackupFailing, Subject: "repository" };
        return problem with
        {
            Key = isOfCluster ? $"{ProblemSubject.Cluster}/{condition.Type}/{condition.Subject}" : problem.Key,
            Since = condition.Since, IsConfidential = Confidential.IsTextOf(condition),
        };
    }

    /// <param name="manager">One of those that this manager reaches.</param>
    internal static ClusterProblem DescribeNoLeader(ClusterState state, ManagersView view, NodeId manager)
    {
        var connected = view.Connected();
        var (reachable, missing) = (connected.Count, state.NodeIndex.Managers.Keys.Except(connected).ToList());
        var isMajority = reachable > 1 && view.ReachesMajority;
        var problem = NoLeader.On(
            new(ProblemSubject.Cluster, "", VolumeReasons.Hostname(state, manager)), ("part", manager.Value),
            ("reachable", reachable), ("managers", view.Voters), ("majority", isMajority), ("pair", !isMajority && view.Voters == 2),
            ("frozen", !isMajority && FreezeRules.ListFrozen(state, missing).Count > 0));
        return SilenceCauses.AddToNoLeader(problem, state, view);
    }

    /// <summary>This manager's conditions that its node may have no session to report, although the cluster has a leader.</summary>
    private static IEnumerable<ClusterProblem> ListOwn(ClusterState state, ManagersView view) => view.OwnConditions
        .Where(condition => condition.Type is ConditionTypes.CpuPressure or ConditionTypes.CertificateTimeInvalid
            or ConditionTypes.CertificateStale or ConditionTypes.ManagerUnreachable)
        .Select(condition => From(new(ProblemSubject.Node, view.Self.Value, VolumeReasons.Hostname(state, view.Self)), condition));

    /// <summary>The nodes probe the tunnel to a lost node until a leader has marked it down, and until they have heard of that.</summary>
    /// <param name="silent">The addresses of the nodes that are away.</param>
    private static bool IsToldByAbsence(NodeCondition condition, HashSet<string?> silent) =>
        condition.Type == ConditionTypes.TunnelDown && silent.Contains(condition.Subject);

    private static ClusterProblem? FindAbsence(Node node, ManagersView view, DateTimeOffset now) => node switch
    {
        { Status: { State: NodeState.Down, SilentSince: null } } => NodeLeft.On(ProblemSubject.For(node)),
        { Status.State: NodeState.Ready } when node.ManagerStatus is null || view.ReachabilityOf(node.Id) != Reachability.Unreachable =>
            null,
        { Status.State: NodeState.Ready } when node.Status.Conditions.Any(IsManagerStopped) => null,
        _ => FindRestart(node, now)
            ?? NodeDown.On(
                    ProblemSubject.For(node), (node.Status.State.ToWireName(), true), ("stopped", StoppedAt(node)),
                    ("outdated", FindRefusedRelease(node)))
                with { Since = node.Status.SilentSince },
    };

    private static string? FindRefusedRelease(Node node) =>
        node.Description?.Engine.EngineVersion is var release && OldestRelease.IsAfter(release) ? release : null;

    /// <summary>The node goes on as a worker, and says why. With a subject, the condition is about a part of a running manager.</summary>
    private static bool IsManagerStopped(NodeCondition condition) => condition is { Type: ConditionTypes.ManagerDegraded, Subject: "" };

    private static DateTimeOffset? StoppedAt(Node node) =>
        node.Status.ShutdownAt ?? (node.Status.Stop is { Stage: not StopStage.None } ? node.Status.SilentSince ?? node.UpdatedAt : null);

    /// <summary>Only the node knows what takes its disk. Its report names volumes and containers.</summary>
    private static ClusterProblem WithDiskUsers(Node node, ClusterProblem problem)
    {
        if (problem.Code is not (ConditionTypes.DiskPressure or ConditionTypes.DiskFull))
            return problem;
        var report = node.Status.Conditions.FirstOrDefault(
            condition => condition.Type == ConditionTypes.CleanupBlocked && condition.Subject == problem.Argument("part"));
        if (report is null)
            return problem;
        var arguments = problem.Arguments.ToDictionary(StringComparer.Ordinal);
        arguments["users"] = report.Message;
        return problem with { Arguments = arguments, IsConfidential = true };
    }

    /// <summary>Names a volume on a failed disk whose standby copy takes over only on request.</summary>
    private static ClusterProblem WithPromotion(ClusterState state, Node node, ClusterProblem problem)
    {
        if (problem.Code != ConditionTypes.DiskFailed)
            return problem;
        var waiting = state.VolumeIndex.OnNode(node.Id).Select(name => state.Volumes[name])
            .Where(volume => volume.Primary == node.Id && volume is { LeaseRevokedAt: null, Reset: null, IsUsed: true })
            .FirstOrDefault(volume => volume.IsOnFailedDisk(state) && FailoverRules.Candidates(state, volume).Any(NodeFit.TakesVolumes));
        if (waiting is null)
            return problem;
        var arguments = problem.Arguments.ToDictionary(StringComparer.Ordinal);
        arguments["volume"] = waiting.Name;
        return problem with { Arguments = arguments };
    }

    /// <summary>Names a volume on a full disk that can move to its standby, and first one whose task is down.</summary>
    private static ClusterProblem WithMove(ClusterState state, Node node, ClusterProblem problem)
    {
        if (problem.Code != ConditionTypes.DiskFull || FullDiskRules.FullSince(node) is null)
            return problem;
        var moves = from name in state.VolumeIndex.OnNode(node.Id)
                    let volume = state.Volumes[name]
                    where volume.Primary == node.Id && volume is { Move: null, Policy.Copies: > 0, IsUsed: true }
                    let members = new VolumeGroup(state, volume)
                    from standby in FullDiskRules.Targets(members).Take(1)
                    orderby members.Wanted.All(task => task.IsServing && task.EarlierFailures is null)
                    select (Volume: name, Standby: standby.Id);
        if (moves.Take(1).ToList() is not [var move])
            return problem;
        var arguments = problem.Arguments.ToDictionary(StringComparer.Ordinal);
        (arguments["volume"], arguments["standby"]) = (move.Volume, VolumeReasons.Hostname(state, move.Standby));
        return problem with { Arguments = arguments };
    }

    /// <summary>Each node compares its clock with the leader's. If most of them differ, they are right.</summary>
    private static void BlameLeadersClock(ClusterState state, ManagersView view, List<ClusterProblem> problems)
    {
        var differing = problems.Count(problem => problem.Code == ConditionTypes.ClockSkew);
        if (differing <= (state.Nodes.Count - state.NodeIndex.Down.Count) / 2
            || view.Leader is not { } id || !state.Nodes.TryGetValue(id, out var leader))
            return;
        problems.RemoveAll(problem => problem.Code == ConditionTypes.ClockSkew);
        problems.Add(LeaderClockSkew.On(ProblemSubject.For(leader), ("count", differing)));
    }

    /// <summary>One or two managers never have one to spare. That is the operator's choice, and no problem.</summary>
    internal static ClusterProblem? FindQuorum(ClusterState state, ManagersView view)
    {
        if (view.Leader is null)
            return DescribeNoLeader(state, view, view.Self);
        var isLost = view.ReachableVoters <= view.Voters / 2;
        var subject = new ProblemSubject(ProblemSubject.Cluster, "", "managers");
        if (view.ReachableVoters == view.Voters || view.ReachableVoters > (view.Voters / 2) + 1)
            return null;
        var problem = QuorumAtRisk.On(subject, ("reachable", view.ReachableVoters), ("managers", view.Voters), ("lost", isLost));
        return isLost ? problem with { Severity = ProblemSeverity.Critical } : problem;
    }
}
