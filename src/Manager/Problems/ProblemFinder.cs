using System.Globalization;
using Orchestrator.Manager.Backups.State;
using Orchestrator.Manager.Deploys.Problems;
using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.Previews.Problems;
using Orchestrator.Manager.Routes.Problems;
using Orchestrator.Manager.Routes.State;
using Orchestrator.Manager.Standbys.Problems;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Masking;
using Orchestrator.Manager.Volumes.Problems;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Manager.Problems;

/// <summary>The problems of one state.</summary>
/// <param name="Problems">Those that are not acknowledged, not rendered, causes first.</param>
/// <param name="Past">The problems that can be acknowledged, also those that are.</param>
/// <param name="Unknown">
/// The keys of problems that are not found, and have not been seen to end. Each also stands for the keys below it.
/// </param>
internal sealed record ProblemReport(
    ClusterState State, DateTimeOffset At, IReadOnlyList<ClusterProblem> Problems, IReadOnlyList<ClusterProblem> Past,
    IReadOnlySet<string> Unknown)
{
    /// <inheritdoc cref="ProblemDelays.MayHideOld"/>
    internal bool MayHideOld { get; init; }
}

/// <summary>
/// The one judge of what is wrong. Every manager has one, which the API, the metrics and the alerts ask. It always reads the whole, newest
/// state, and its cost follows the changes since the last call and the number of problems.
/// </summary>
public sealed class ProblemFinder(Func<ClusterState> current, Func<ManagersView> managers, TimeProvider time)
{
    private readonly Lock guard = new();
    private readonly VolumeDeadlines deadlines = new();
    private readonly ProblemDelays delays = new();
    private readonly TableSweep<string, OwnedVolume> volumes = new();
    private readonly TableSweep<string, StoredDeploy> deploys = new();
    private readonly TableSweep<string, Config> watches = new();
    private readonly TableSweep<ServiceId, RoutedService> routes = new();

    /// <summary>The problems of the last report by key, with those that are not shown.</summary>
    private Dictionary<string, ClusterProblem> known = new(StringComparer.Ordinal);
    private ProblemReport? last;
    private long lastAt;
    private string? passwordSharer;

    internal DivergedCopyList DivergedCopies { get; } = new();

    private ServiceProblems Services => field ??= new(deadlines);

    /// <param name="maxAge">The last report is reused up to this age, so that all watchers share one evaluation.</param>
    internal ProblemReport Report(TimeSpan maxAge = default)
    {
        lock (guard)
        {
            if (last is null || time.GetElapsedTime(lastAt) >= maxAge)
                (last, lastAt) = (Evaluate(current(), time.GetUtcNow()), time.GetTimestamp());
            return last;
        }
    }

    /// <summary>The problems that "orch problems --all" lists, at most a few seconds old.</summary>
    public IReadOnlyList<ClusterProblem> ListRecent() => Report(TimeSpan.FromSeconds(5)).Problems;

    /// <summary>The verdicts of those services that still exist, in the newest state.</summary>
    /// <param name="scope">Null for each service's last change.</param>
    internal Dictionary<ServiceId, ServiceVerdict> Judge(IEnumerable<ServiceId> ids, ChangeScope? scope)
    {
        lock (guard)
        {
            var (state, now) = (current(), time.GetUtcNow());
            var statuses = new ServiceStatuses(state);
            return ids.Select(state.Services.GetValueOrDefault).OfType<Service>().ToDictionary(
                service => service.Id,
                service => Services.Judge(state, service with { ServiceStatus = statuses.For(service) }, scope, now));
        }
    }

    internal List<ClusterOperation> ListOperations()
    {
        lock (guard)
        {
            var (state, now) = (current(), time.GetUtcNow());
            return new OperationList(state, now, service => Services.FindDeadline(state, service, now)).Build(deadlines);
        }
    }

    /// <summary>Whether the volume's move, restore or promotion has missed its deadline.</summary>
    internal bool IsStalled(OwnedVolume volume)
    {
        lock (guard)
            return deadlines.Observe(volume, time.GetUtcNow()) is { IsStalled: true };
    }

    private ProblemReport Evaluate(ClusterState state, DateTimeOffset now)
    {
        var unknown = new HashSet<string>(StringComparer.Ordinal);
        var onChangedNodes = state.Volumes.Count == 0 ? []
            : state.Nodes.ChangesSince((last?.State ?? state).Nodes).SelectMany(change => state.VolumeIndex.OnNode(change.Key));
        List<ClusterProblem> found =
        [
            .. NodeProblems.List(state, managers(), now, unknown),
            .. state.IsPaused ? [ProblemTypes.ClusterPaused.On(new(ProblemSubject.Cluster, "", "cluster"))] : Array.Empty<ClusterProblem>(),
            .. state.Swarm is not { Spec.Floating: not null, IsPaused: false } ? [] : FloatingProblems.List(state, managers(), unknown),
            .. FindSharedPassword(state) is { } sharer
                ? [ProblemTypes.BackupPasswordShared.On(new(ProblemSubject.Cluster, "", "backups"), ("user", sharer))]
                : Array.Empty<ClusterProblem>(),
            .. state.Registry?.Spec is { Strict: null } && state.Nodes.Count > state.NodeIndex.Managers.Count
                ? [ProblemTypes.RegistryNotStrict.On(new(ProblemSubject.Cluster, "", "registry"))]
                : Array.Empty<ClusterProblem>(),
            .. volumes.Evaluate(
                state.Volumes, onChangedNodes.Concat(deadlines.ListOpen(state)), volume => deadlines.ListProblems(state, volume, now)),
            .. DivergedCopyProblems.List(state, DivergedCopies.Read(state)),
            .. deploys.Evaluate(state.Deploys, [], deploy => DeployProblems.List(state, deploy, now)),
            .. watches.Evaluate(state.Configs, [], WatchProblems.List),
            .. state.Lifetimes.Values.SelectMany(ExpiryProblems.List),
            .. Services.List(state, now, unknown),
            .. routes.Evaluate(state.RouteIndex.ByService, [], service => RouteProblems.List(state, service, now)),
        ];
        var before = known;
        known = new(StringComparer.Ordinal);
        foreach (var problem in found)
        {
            var key = FreeKey(problem);
            known[key] = Mask(state, problem) with { Key = key, Since = Start(problem, before.GetValueOrDefault(key), now) };
        }

        foreach (var kept in KeptEvents.List(state))
            known.TryAdd(kept.Key, Mask(state, kept));
        var open = ListOpen(state, now);
        var linked = ProblemEffects.Link(state, InOrder(open), now);
        var early = delays.FindEarly(linked, now);
        unknown.UnionWith(early);
        var shown = ProblemEffects.Describe(InOrder(linked.Where(problem => !early.Contains(problem.Key))), listsPreviews: false);
        var past = known.Values.Where(problem => problem.IsPast || problem.Type.IsAcceptable)
            .Concat(open.Where(problem => problem.Type == ProblemTypes.NodeFailedOver));
        return new(state, now, shown, [.. past], unknown) { MayHideOld = delays.MayHideOld };
    }

    /// <summary>Alerts and every reader get their texts from the arguments. The <c>part</c> is a name, which is in the key too.</summary>
    private static ClusterProblem Mask(ClusterState state, ClusterProblem problem)
    {
        var masks = ClusterMasks.For(state);
        var mask = problem.Stack is { } stack ? masks.OfStack(stack) : masks.All;
        return mask.IsEmpty ? problem : problem with
        {
            Arguments = problem.Arguments.ToDictionary(
                entry => entry.Key, entry => entry.Key == "part" ? entry.Value : mask.HideInMessage(entry.Value), StringComparer.Ordinal),
        };
    }

    /// <summary>An acknowledgement ends a past problem, and makes a notice of a present one.</summary>
    private List<ClusterProblem> ListOpen(ClusterState state, DateTimeOffset now)
    {
        var open = new List<ClusterProblem>();
        foreach (var problem in known.Values.Select(problem => ExpiryProblems.Mark(state, problem)))
        {
            if (state.ProblemRecords.GetValueOrDefault(problem.Key) is not { IsAcknowledged: true } record || !record.IsAbout(problem))
                open.Add(Silenced(state, problem, now));
            else if (!problem.IsPast)
                open.Add(problem with { Severity = ProblemSeverity.Notice });
        }

        return FailoverProblems.AddTo(state, open, now)
            .ConvertAll(problem => problem.Type == ProblemTypes.NodeFailedOver ? Silenced(state, problem, now) : problem);
    }

    private static List<ClusterProblem> InOrder(IEnumerable<ClusterProblem> problems) =>
    [
        .. problems.OrderBy(problem => ProblemSubject.Rank(problem.Kind)).ThenBy(problem => (int)problem.Severity)
            .ThenBy(problem => problem.Subject, StringComparer.Ordinal).ThenBy(problem => problem.Key, StringComparer.Ordinal),
    ];

    /// <summary>The search passes over several tables, so it is repeated only after a change that can alter its result.</summary>
    private string? FindSharedPassword(ClusterState state)
    {
        var isSame = last?.State is { } seen && ReferenceEquals(seen.Swarm, state.Swarm) && ReferenceEquals(seen.Secrets, state.Secrets)
            && ReferenceEquals(seen.Users, state.Users) && ReferenceEquals(seen.ServiceIndex.References, state.ServiceIndex.References)
            && (seen.Nodes.Count, seen.NodeIndex.Managers.Count) == (state.Nodes.Count, state.NodeIndex.Managers.Count)
            && state.Volumes.ChangesSince(seen.Volumes).All(c => c.Before?.Policy.Backup?.Password == c.After?.Policy.Backup?.Password);
        return passwordSharer = isSame ? passwordSharer : SwarmPassword.FindSharer(state);
    }

    /// <summary>
    /// No problem hides another one: of several with one key, such as two causes of a service's tasks, only the first gets it.
    /// </summary>
    private string FreeKey(ClusterProblem problem)
    {
        var key = known.ContainsKey(problem.Key) ? $"{problem.Key}/{problem.Code}" : problem.Key;
        for (var number = 2; known.ContainsKey(key); number++)
            key = string.Create(CultureInfo.InvariantCulture, $"{problem.Key}/{problem.Code}/{number}");
        return key;
    }

    /// <summary>Each failure of a crash loop has a time, and the problem began with the first one.</summary>
    private static DateTimeOffset Start(ClusterProblem problem, ClusterProblem? before, DateTimeOffset now) =>
        before?.Code == problem.Code && before.Since is { } earlier
            && (problem.Since is null || (problem.Tasks.Count > 0 && earlier < problem.Since))
            ? earlier
            : problem.Since ?? now;

    internal static ClusterProblem Silenced(ClusterState state, ClusterProblem problem, DateTimeOffset now) =>
        new[] { problem.Subject, "" }
            .Max(subject => state.ProblemRecords.GetValueOrDefault(ProblemRecord.SilenceKey(problem.Code, subject))?.SilencedUntil)
            is { } until && until > now
            ? problem with { SilencedUntil = until }
            : problem;
}
