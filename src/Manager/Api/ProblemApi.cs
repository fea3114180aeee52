using Orchestrator.Manager.Problems;
using Orchestrator.Manager.Standbys.Problems;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Masking;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Manager.Api;

/// <summary><c>/orch/problems</c>: what is wrong, and a person's acknowledgements and silences.</summary>
internal sealed class ProblemApi(ISwarmNode node, ClusterAccess access, TimeProvider time)
{
    internal static readonly TimeSpan MaxSilence = TimeSpan.FromDays(365);

    /// <summary>Longer than an election. After it the manager responds with what it knows.</summary>
    private static readonly TimeSpan LeaderTimeout = TimeSpan.FromSeconds(3);

    /// <summary>
    /// The problems as the caller may see them. They were found in the whole state. A deployer gets those of its stacks, and those of
    /// nodes without what they say about other stacks.
    /// </summary>
    internal static List<ClusterProblem> Visible(IEnumerable<ClusterProblem> problems, ApiRequest request) => ProblemEffects.Describe(
        request.Deployer is { } deployer
            ? ListForDeployer(problems, deployer.Sees, request.IsRedactedFor)
            : [.. problems.Select(problem => request.IsRedacted ? Confidential.Redact(problem) : problem)]);

    /// <summary>The problems that the volumes' own responses have, by the volume's name.</summary>
    internal static ILookup<string, ClusterProblem> OfVolumes(RunningManager manager, ApiRequest request) =>
        Visible(manager.Problems.Report().Problems.Where(problem => problem.Kind == ProblemSubject.Volume), request)
            .Where(problem => problem.Severity != ProblemSeverity.Notice)
            .ToLookup(problem => problem.Subject, StringComparer.Ordinal);

    /// <summary>The verdict as the caller may see it, with its problem's texts.</summary>
    internal static ServiceVerdict? Shown(ServiceVerdict? verdict, ApiRequest request) => verdict is { Problem: { } problem }
        ? verdict with { Problem = (request.IsRedactedFor(problem.Stack) ? Confidential.Redact(problem) : problem).Rendered() }
        : verdict;

    internal void Map(ApiRouter router, ClusterRoutes routes)
    {
        router.Map("GET", "/orch/problems", Permission.ReadStack, ListAsync);
        routes.Map("POST", "/orch/problems/ack", Permission.Admin, AcknowledgeAsync);
        routes.Map("POST", "/orch/problems/silence", Permission.Admin, SilenceAsync);
    }

    internal static List<ClusterProblem> ListForDeployer(
        IEnumerable<ClusterProblem> problems, Func<string?, bool> seesStack, Func<string?, bool> isRedacted)
    {
        var all = problems.ToList();
        var seen = all.FindAll(problem => seesStack(problem.Stack));
        return [.. all.Select(Show).OfType<ClusterProblem>()];

        ClusterProblem? Show(ClusterProblem problem) => problem switch
        {
            { Code: nameof(ProblemTypes.NodeFailedOver) } => FailoverProblems.Narrow(problem, seen),
            { Kind: ProblemSubject.Cluster or ProblemSubject.Node } => Confidential.Redact(WithoutVolume(problem)),
            _ when !seesStack(problem.Stack) => null,
            _ => isRedacted(problem.Stack) ? Confidential.Redact(problem) : problem,
        };
    }

    private static ClusterProblem WithoutVolume(ClusterProblem problem) => problem with
    {
        Arguments = problem.Arguments.Where(argument => argument.Key is not ("volume" or "size")).ToDictionary(StringComparer.Ordinal),
    };

    private async Task ListAsync(ApiRequest request)
    {
        var manager = node.Manager;
        var incomplete = manager is null ? "no manager runs on this node, so it knows only its own problems"
            : await IsFreshAsync(request) ? null
            : "this manager reaches no leader, so the problems of other nodes and of services are those that it last knew";
        var report = manager?.Problems.Report();
        IEnumerable<ClusterProblem> found = report?.Problems ?? [];

        // Without a leader, the node's conditions do not reach the state. Nor does the failure of a disk that the quorum needs.
        var own = node.Conditions.Where(condition => incomplete is not null || condition.Type == ConditionTypes.DiskFailed);
        found = found.UnionBy(own.Select(condition => NodeProblems.From(node.Subject, condition)), problem => problem.Key);
        if (incomplete is null && report is { MayHideOld: true })
            incomplete = "this manager has just started, and lists some problems only when it has seen them last";
        var visible = Visible(found, request);

        // A preview's problem needs no person, so only a client that asks gets it.
        var (all, previews) = (request.Flag("all"), request.Flag("previews"));
        var listed = visible.FindAll(problem => all || (previews ? problem.NeedsRepair : problem.NeedsPerson));
        var omitted = visible.Count(problem => problem.CausedBy is null) - listed.Count(problem => problem.CausedBy is null);
        var causes = listed.Select(problem => problem.Key).ToHashSet(StringComparer.Ordinal);
        listed.AddRange(all ? [] : visible.Where(one => FailoverProblems.IsWatchedEffect(one) && causes.Contains(one.CausedBy!)));
        await request.ReplyAsync(new ProblemOverview
        {
            Problems = listed.ConvertAll(problem => problem.Rendered()), Omitted = omitted, Incomplete = incomplete,
        });
    }

    private async Task<bool> IsFreshAsync(ApiRequest request)
    {
        using var deadline = new Deadline(LeaderTimeout, time, request.Stop);
        try
        {
            await access.FreshAsync(deadline.Token);
            return true;
        }
        catch (Exception e) when (e is ClusterUnavailableException || (e is OperationCanceledException && deadline.HasPassed))
        {
            return false;
        }
    }

    private async Task AcknowledgeAsync(ApiRequest request)
    {
        var wanted = await ReadAsync(request);
        var report = access.Manager.Problems.Report();
        var causes = new ProblemCauses(report.State, report.Problems, report.At);
        var past = report.Past
            .Where(problem => Matches(problem) || causes.ListCauses(problem).Exists(cause => cause.IsPast && Matches(cause)))
            .Select(problem => new ProblemRecord(problem.Key) { Problem = problem with { SilencedUntil = null }, IsAcknowledged = true });
        if (past.ToList() is not [_, ..] records)
        {
            throw report.Problems.Any(Matches)
                ? new ApiException(
                    409, $"{wanted.Code} of {wanted.Subject} is a present state, which ends with its cause: silence it instead")
                : new ApiException(404, $"'{wanted.Subject}' has no problem {wanted.Code}: \"orch problems --all\" lists them");
        }

        await MarkAsync(request, records);

        bool Matches(ClusterProblem problem) => problem.Code == wanted.Code && problem.Subject == wanted.Subject;
    }

    /// <summary>A problem can be silenced before it begins, as for a maintenance, but its subject must exist.</summary>
    private async Task SilenceAsync(ApiRequest request)
    {
        var wanted = await ReadAsync(request);
        var (state, name) = (access.State, wanted.Subject);
        var key = ProblemRecord.SilenceKey(wanted.Code, name);
        if (!state.ProblemRecords.ContainsKey(key))
        {
            if (name.Length > 0 && !state.Volumes.ContainsKey(name) && state.ServiceIndex.Named(name) is null
                && !state.Deploys.ContainsKey(name) && !state.RouteIndex.OfHost(name).Any()
                && !state.Nodes.Values.Any(known => NodeFaults.NameOf(known) == name)
                && !access.Manager.Problems.Report().Problems.Any(problem => problem.Subject == name))
                throw new ApiException(404, $"no node, volume, service or route has the name '{name}'");
            if (state.ProblemRecords.Count >= ProblemRecord.MaxCount)
                throw new ApiException(409, $"the cluster keeps at most {ProblemRecord.MaxCount} silences and past problems");
        }

        await MarkAsync(request, [new(key) { SilencedUntil = access.Now + wanted.For }]);
    }

    private async Task MarkAsync(ApiRequest request, List<ProblemRecord> records)
    {
        await access.ProposeAsync(new MarkProblems(records) { At = access.Now }, request);
        await request.ReplyAsync(204);
    }

    private static async Task<ProblemRequest> ReadAsync(ApiRequest request)
    {
        var wanted = await request.StrictBodyAsync<ProblemRequest>();
        var problems = new List<Problem>();
        if (!ProblemTypes.Contains(wanted.Code))
        {
            var similar = Spelling.Nearest(wanted.Code, ProblemTypes.All.Select(type => type.Code));
            problems.Add(
                new("Code", $"'{wanted.Code}' is not the code of a problem" + (similar is null ? "" : $"; did you mean {similar}?")));
        }

        if (wanted.For < TimeSpan.Zero || wanted.For > MaxSilence)
            problems.Add(new("For", $"expected a duration from 0 to {MaxSilence.Days} days"));
        return problems.Count == 0 ? wanted : throw ClusterAccess.Refused(new(RefusalKind.Invalid, problems));
    }
}
