using Orchestrator.Manager.State;
using Orchestrator.Manager.WhatIf;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Api;

/// <summary>
/// <c>/orch/what-if</c>. A scenario is always played in the state of the entire cluster, because all stacks compete for the nodes. A
/// deployer gets the part of the result that concerns the cluster and its own services.
/// </summary>
internal sealed class WhatIfApi(ClusterAccess access, PlanGate gate, TimeProvider time)
{
    private const int MaxTasks = 10_000;
    private const int MaxFindingsOfNode = 10;

    /// <summary>A client that accepts an older survey makes a manager spend at most this part of its time on surveys.</summary>
    private const int CachedCostDivisor = 50;

    private static readonly TimeSpan ScenarioTimeout = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan SurveyTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan MinCacheTime = TimeSpan.FromSeconds(5);

    /// <summary>Read and written inside the gate.</summary>
    private CachedSurvey? cached;

    internal void Map(ClusterRoutes router)
    {
        router.Map("GET", "/orch/what-if", Permission.ReadStack, PredictAsync);
        router.Map("GET", "/orch/what-if/nodes", Permission.ReadStack, SurveyAsync);
    }

    /// <summary>The services that the caller may see, by their names. Null stands for a volume that no service uses.</summary>
    private static Func<string?, bool> Visibility(ApiRequest request, ClusterState state) => request.Deployer is { } deployer
        ? name => name is not null && state.ServiceIndex.Named(name) is { } service && deployer.SeesService(service.Id.Value)
        : _ => true;

    private static List<WhatIfFinding> Select(IEnumerable<WhatIfFinding> findings, Func<string?, bool> isVisible) =>
        [.. findings.Where(finding => finding is { Service: null, Volume: null } || isVisible(finding.Service))];

    private async Task PredictAsync(ApiRequest request)
    {
        var (state, managers) = (access.State, access.Manager.Managers.View);
        var scenario = WhatIfQuery.Parse(request, state, access.Now);
        var report = await gate.RunAsync(async () =>
        {
            using var deadline = new Deadline(ScenarioTimeout, time, request.Stop);
            try
            {
                return await WhatIfRun.PredictAsync(Copy(state), scenario, managers, deadline.Token);
            }
            catch (OperationCanceledException) when (!request.Stop.IsCancellationRequested)
            {
                throw new ApiException(503, $"the prediction takes more than {ScenarioTimeout.TotalSeconds} seconds: name fewer changes");
            }
        }, request.Stop);
        var isVisible = Visibility(request, state);
        var (findings, tasks) = (Select(report.Findings, isVisible), report.Tasks.Where(task => isVisible(task.Service)).ToList());
        await request.ReplyAsync(report with
        {
            Verdict = WhatIfReportPlan.Worst(findings),
            Findings = findings,
            Services = [.. report.Services.Where(service => isVisible(service.Name))],
            Volumes = [.. report.Volumes.Where(volume => isVisible(volume.Service))],
            Tasks = [.. tasks.Take(MaxTasks)],
            OmittedTasks = Math.Max(0, tasks.Count - MaxTasks),
        });
    }

    private async Task SurveyAsync(ApiRequest request)
    {
        var survey = await gate.RunAsync(() => FindSurveyAsync(request.Flag("cached")), request.Stop);
        var isVisible = Visibility(request, access.State);
        var nodes =
            from node in survey.Nodes
            let findings = Select(node.Findings, isVisible)
            select node with { Verdict = WhatIfReportPlan.Worst(findings), Findings = [.. findings.Take(MaxFindingsOfNode)] };
        await request.ReplyAsync(NodeSurvey.Summarize(survey, [.. nodes]));
    }

    /// <summary>A survey goes on when its client leaves, because the next client gets its result.</summary>
    private async Task<WhatIfSurvey> FindSurveyAsync(bool mayBeOlder)
    {
        var (state, managers, began) = (access.State, access.Manager.Managers.View, time.GetTimestamp());
        var members = managers.Members.Select(member => $"{member.Key.Value} {member.Node} {member.Votes} {member.Reachable}");
        var key = $"{state.Swarm?.Id} {state.Index} {string.Join(' ', members)}";
        if (cached is { } last && (last.Key == key || (mayBeOlder && time.GetElapsedTime(last.Began) < last.ValidFor)))
            return last.Survey;
        using var late = new CancellationTokenSource(SurveyTimeout, time);
        var survey = await NodeSurvey.RunAsync(Copy(state), managers, late.Token);
        cached = new(key, survey, began, MinCacheTime + (time.GetElapsedTime(began) * CachedCostDivisor));
        return survey;
    }

    /// <summary>This manager's clock may be behind the leader's.</summary>
    private VirtualCluster Copy(ClusterState state) => new(state, new LeaderClock().BeginTerm(state, time), IdSource.FromSystem);

    /// <param name="Key">Names the state and the managers' reachability. The state itself is not kept, because it may be large.</param>
    private sealed record CachedSurvey(string Key, WhatIfSurvey Survey, long Began, TimeSpan ValidFor);
}
