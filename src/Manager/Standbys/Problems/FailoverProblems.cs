using System.Globalization;
using Orchestrator.Manager.Previews.State;
using Orchestrator.Manager.Problems;
using Orchestrator.Manager.SharedFolders.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Model.Volumes;
using static Orchestrator.Shared.Model.Problems.ProblemTypes;

namespace Orchestrator.Manager.Standbys.Problems;

/// <summary>Makes one problem of the writes that the volumes of one node have lost. It ends with the last of those losses.</summary>
internal static class FailoverProblems
{
    /// <summary>An announcement waits so long for a failover that is under way, so that one message has its outcome.</summary>
    internal static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(45);

    /// <summary>The requests that failed during a failover still count for so long: the services' start, and the proxies' window.</summary>
    private static readonly TimeSpan RequestDelay = TimeSpan.FromSeconds(90);

    /// <summary>Limits the tasks that are read of the former node.</summary>
    private const int MaxRead = 500;

    /// <param name="open">The problems that are not acknowledged.</param>
    /// <returns>Those problems and the failovers. The problem of a node that is still away says whether its services run.</returns>
    internal static List<ClusterProblem> AddTo(ClusterState state, List<ClusterProblem> open, DateTimeOffset now)
    {
        var losses = open.Where(IsLoss)
            .GroupBy(loss => loss.Argument("former") ?? "", StringComparer.Ordinal).Where(same => same.Key.Length > 0);
        var failovers = losses.Select(same => Describe(state, new(same.Key), [.. same], open)).ToList();
        var recent = failovers.Where(one => one.Argument("recovered") is not null && now - TimeOf(one, "until") < RequestDelay);
        var stacks = recent.SelectMany(one => losses.Where(same => same.Key == one.SubjectId)).SelectMany(same => same)
            .Select(loss => loss.Stack).ToList();
        var present = open.Where(problem => problem.Type != RequestsFailing || !stacks.Contains(problem.Stack, StringComparer.Ordinal)
            || state.Alerts.ContainsKey(problem.Key));
        return [.. present.Select(problem => WithOutcome(problem, failovers)), .. failovers];
    }

    /// <summary>The failover as far as it concerns these problems' volumes, without its services. Null if they have lost nothing.</summary>
    internal static ClusterProblem? Narrow(ClusterProblem failover, List<ClusterProblem> own)
    {
        var losses = own.FindAll(problem => IsLoss(problem) && problem.Argument("former") == failover.SubjectId);
        return losses.Count == 0 ? null : Summarize(failover.SubjectId, losses, own, new([], [], [], [])) with
        {
            Since = losses.Max(loss => loss.Since), SilencedUntil = failover.SilencedUntil, CausedBy = failover.CausedBy,
        };
    }

    /// <summary>Whether the problem is about a node whose volumes are failing over, or whose services have not started again yet.</summary>
    internal static bool IsUnderWay(ClusterState state, ClusterProblem problem)
    {
        if (!problem.Type.Breaks.HasFlag(Resources.Host) && problem.Type != NodeFailedOver)
            return false;
        var node = new NodeId(problem.SubjectId);
        return state.VolumeIndex.OnNode(node).Select(name => state.Volumes[name]).Any(volume => IsLeaving(state, volume, node));
    }

    /// <summary>
    /// Scripts and alert rules look for these codes, so such a problem is listed and announced although its cause stands for it.
    /// </summary>
    internal static bool IsWatchedEffect(ClusterProblem problem) =>
        (problem.Type == VolumeWritesLost || problem.Type == VolumeDiverged)
        && problem is { CausedBy: not null, SilencedUntil: null, IsOfPreview: false };

    /// <summary>The lost writes of a volume and its diverged copy. Empty if their failover is silenced.</summary>
    internal static IEnumerable<ClusterProblem> ListAnnounced(IReadOnlyList<ClusterProblem> problems, ClusterProblem loss)
    {
        var isSilenced = problems.Any(
            one => one.Type == NodeFailedOver && one.SubjectId == loss.Argument("former") && one.SilencedUntil is not null);
        return isSilenced ? [] : problems.Where(one => IsWatchedEffect(one) && IsCopyOf(one, loss)).Prepend(loss);
    }

    private static bool IsCopyOf(ClusterProblem copy, ClusterProblem loss) =>
        copy.Type == VolumeDiverged && loss.SubjectId == copy.SubjectId && loss.Argument("epoch") == copy.Argument("epoch");

    private static bool IsLoss(ClusterProblem problem) =>
        problem.Type == VolumeWritesLost && problem is { SilencedUntil: null, IsOfPreview: false };

    private static bool IsLeaving(ClusterState state, OwnedVolume volume, NodeId node)
    {
        if (volume.Primary == node)
            return VolumeReasons.FindLoss(state, volume) is { Code: nameof(VolumeFailoverWaits) } waits && waits.Argument("idle") is null;
        var hasFailedOver = volume.Origin.From == node || volume.HasFailedOverFrom(node);
        return hasFailedOver && (!volume.IsActive || volume.Tasks(state).Any(task => task is { IsLive: true, IsServing: false }));
    }

    private static ClusterProblem WithOutcome(ClusterProblem problem, List<ClusterProblem> failovers)
    {
        var isRecovered = problem.Type == NodeDown && failovers.Exists(
            one => one.SubjectId == problem.SubjectId && one.Argument("recovered") is not null && !(one.Since < problem.Since));
        if (!isRecovered)
            return problem;
        var arguments = new Dictionary<string, string>(problem.Arguments, StringComparer.Ordinal) { ["recovered"] = "true" };
        return problem with { Arguments = arguments };
    }

    private static ClusterProblem Describe(ClusterState state, NodeId node, List<ClusterProblem> losses, List<ClusterProblem> open)
    {
        var newest = ListNewest(losses);
        var (services, until) = (ListServices(state, node, newest), newest.Max(loss => TimeOf(loss, "until")));
        var waiting = services.FindAll(service => SharedFolderProblems.LacksData(state, service));
        var running = services.Except(waiting).Where(service => service.ServiceStatus!.RunningTasks > 0).ToList();

        // A node with a failed disk is up, so its tasks count as running although they may hang.
        var serving = running.FindAll(service => state.Tasks.OfService(service.Id)
            .Any(task => task.Status.State == TaskState.Running && !(task.NodeId == node && task.RunningSince < until)));
        var stranded = state.Nodes.GetValueOrDefault(node) is { DiskFailedAt: not null } ? running.Except(serving).ToList() : [];
        var unserved = services.Except(waiting).Where(OutageProblems.HasNoServingTask).ToList();
        var problem = Summarize(node.Value, losses, open, new(serving, stranded, unserved, waiting));

        // Its record says that it was announced. Only a later loss changes its start, and is announced again.
        var announced = state.ProblemRecords.GetValueOrDefault(problem.Key)?.Problem?.Since;
        return problem with
        {
            Since = losses.Select(loss => loss.Since).Append(announced).Max(),
            Severity = unserved.Count + waiting.Count > 0 ? ProblemSeverity.Critical : problem.Severity,
        };
    }

    private static ClusterProblem Summarize(string node, List<ClusterProblem> losses, List<ClusterProblem> open, ServiceOutcomes services)
    {
        var (serving, stranded, unserved, waiting) = services;
        var newest = ListNewest(losses);
        var earlier = losses.Except(newest).OrderByDescending(loss => loss.Argument("until"), StringComparer.Ordinal)
            .Select(loss => $"{loss.Subject} between {loss.Argument("from")} and {loss.Argument("until")}");
        var kept = open.Where(copy => copy.Argument("node") == losses[0].Argument("node") && losses.Exists(loss => IsCopyOf(copy, loss)));
        var volumes = newest.Select(loss => loss.Subject).Distinct(StringComparer.Ordinal).ToList();
        return NodeFailedOver.On(
            new(ProblemSubject.Node, node, losses[0].Argument("node") ?? node),
            ("serving", Join(serving.Select(service => service.Spec.Name))),
            ("stranded", Join(stranded.Select(service => service.Spec.Name))),
            ("unserved", Join(unserved.Select(service => service.Spec.Name))),
            ("waiting", Join(waiting.Select(service => service.Spec.Name))),
            ("recovered", serving.Count > 0 && stranded.Count + unserved.Count + waiting.Count == 0),
            ("from", newest.Min(loss => TimeOf(loss, "from"))), ("until", newest.Max(loss => TimeOf(loss, "until"))),
            ("volumes", Join(volumes)), ("many", volumes.Count > 1), ("earlier", OnlyCopyText.Join([.. earlier])),
            ("kept", Join(kept.Select(copy => copy.Argument("kept")).OfType<string>())),
            ("snapshot", losses.Exists(loss => loss.Argument("snapshot") is not null)));
    }

    /// <summary>The periods of one failover overlap, because each contains the instant at which the node was lost.</summary>
    private static List<ClusterProblem> ListNewest(List<ClusterProblem> losses)
    {
        var start = losses.Max(loss => TimeOf(loss, "from"));
        return losses.FindAll(loss => TimeOf(loss, "from") == start || TimeOf(loss, "until") > start);
    }

    /// <summary>The services that use the volumes, or had a replica on the node when it was lost. They come with their counts.</summary>
    private static List<Service> ListServices(ClusterState state, NodeId node, List<ClusterProblem> losses)
    {
        var (from, until) = (losses.Max(loss => TimeOf(loss, "from")), losses.Max(loss => TimeOf(loss, "until")));
        var users = losses.SelectMany(loss => state.Volumes.GetValueOrDefault(loss.SubjectId)?.Services ?? []);
        var displaced = state.Tasks.OnNode(node).Take(MaxRead)
            .Where(task => task.RunningSince < until && (!task.Status.State.IsTerminal() || task.UpdatedAt >= from));
        var statuses = new ServiceStatuses(state);
        return
        [
            .. users.Concat(displaced.Select(task => task.ServiceId)).Distinct().Select(state.Services.GetValueOrDefault).OfType<Service>()
                .Where(service => service is { PendingDelete: false, Spec.Mode: { IsJob: false, IsGlobal: false } })
                .Where(service => !StackLifetime.IsOfPreview(state, service.Spec.Labels))
                .Select(service => service with { ServiceStatus = statuses.For(service) }),
        ];
    }

    private static DateTimeOffset TimeOf(ClusterProblem loss, string argument) =>
        DateTimeOffset.Parse(loss.Arguments[argument], CultureInfo.InvariantCulture);

    private static string Join(IEnumerable<string> names) => OnlyCopyText.Join([.. names.Order(StringComparer.Ordinal)]);

    /// <param name="Stranded">They have only tasks on the node's failed disk.</param>
    /// <param name="Waiting">Their shared folder is on a node that is down.</param>
    private sealed record ServiceOutcomes(List<Service> Serving, List<Service> Stranded, List<Service> Unserved, List<Service> Waiting);
}
