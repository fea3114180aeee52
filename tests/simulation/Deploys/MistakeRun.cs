using Orchestrator.Manager.Deploys.Changes;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Simulation.Deploys;

/// <summary>
/// Deploys and rollbacks of one stack with the mistakes of people: renamed writers with and without a prune, a volume that changes its
/// service, typing errors in constraints, and programs that crash or hang. Each file asks for one writer of each volume and path.
/// </summary>
internal sealed class MistakeRun
{
    private const int Changes = 12;

    /// <summary>A deploy and its rollback may each miss their deadline, and a new leader begins it again.</summary>
    private const int MaxSeconds = 2000;

    private readonly SeededRandom random;
    private readonly StackLab lab = new(nodes: 2);
    private int version;

    internal MistakeRun(ulong seed)
    {
        random = new(seed);
        lab.Observe = (_, _, state) => AssertOneWriter(state);
    }

    internal async Task RunAsync()
    {
        Deploy(isWrong: false);
        for (var i = 0; i < Changes; i++)
        {
            var revisions = lab.State.StackHistories[StackLab.Stack].Revisions;
            if (random.Chance(20) && revisions.Count > 0) // a first deploy has no version during its migration
                lab.Apply(lab.Rollback(revisions[random.Below(revisions.Count)].Stamp.Number));
            else
                Deploy(isWrong: random.Chance(40));
            lab.Pass(random.Below(4));
            if (random.Chance(20))
                await lab.ChangeLeaderAsync();
            if (random.Chance(60))
                AssertEnds();
        }

        AssertEnds();
        for (var waited = 0; lab.Finder.ListOperations().Find(operation => !operation.IsStalled) is { } open; waited += 10)
        {
            Assert.True(waited < MaxSeconds, $"{open} does not end");
            lab.Pass(10);
        }
    }

    private static void AssertOneWriter(ClusterState state)
    {
        var writers = state.Tasks.Scan().Where(task => task.MayRun && task.Status.State > TaskState.Ready)
            .SelectMany(task => WrittenData.For(task.ServiceId, task.Spec), (task, data) => (Data: data, task.ServiceName)).Distinct();
        Assert.All(writers.GroupBy(writer => writer.Data), same => Assert.True(same.Count() == 1, $"two writers: {string.Join(", ", same)}"));
    }

    /// <summary>The command's exit code is the deploy's state, so that state has to be true.</summary>
    private void AssertEnds()
    {
        var wasOpen = !lab.Status.HasEnded;
        lab.Finish(MaxSeconds);
        if (!wasOpen || !lab.Status.HasSucceeded)
            return;
        foreach (var service in lab.Status.Step.Services.Select(member => lab.State.Services[member.Id]).Where(one => !one.Spec.Mode.IsJob))
        {
            var serving = lab.State.Tasks.OfService(service.Id).Where(task => task.IsServing).Select(task => StackLab.VersionOf(task.Spec));
            Assert.Equal([StackLab.VersionOf(service.Spec.TaskTemplate)], serving.Distinct());
        }
    }

    /// <summary>As the API does: the plan may refuse the deploy.</summary>
    private void Deploy(bool isWrong)
    {
        var request = lab.Request(CreateFile(isWrong)) with { IsExclusive = false };
        var dryRun = CommandApplier.DryRun(lab.State, request);
        if (dryRun.Outcome.Refusal is null && !new SecondWriterPlan(lab.State, dryRun.State, request).Check().Any())
            lab.Apply(request);
    }

    private StackSpec CreateFile(bool isWrong)
    {
        version++;
        var (mistake, name) = (isWrong ? random.Below(8) : -1, random.Chance(70) ? "db" : "postgres");
        Mount[] mounts = [new() { Type = "volume", Source = "app_data", Target = "/d" }, new() { Type = "bind", Source = "/srv", Target = "/s" }];
        var kept = random.Chance(70) ? 2 : random.Below(2);
        var program = mistake switch { 0 => "hang", 1 or 2 => "crash", _ => "serve" };
        var agent = StackLab.WebServer("agent", version) with { Mode = new() { Global = new() } };
        var placement = new Placement { Constraints = mistake is 3 or 4 ? ["node.labels.typo==1"] : [] };
        var migration = StackLab.Migration(version, mistake > 5 ? "work 2 1" : "work 2 0", StackLab.Needs(name));
        ServiceSpec[] migrations = random.Chance(30) ? [migration] : [];
        return new()
        {
            Prune = random.Chance(60), OnFailure = random.Chance(50) ? DeployFailureAction.Rollback : null,
            Services =
            [
                WithMounts(StackLab.WebServer(name, version, mistake == 5 ? "crash" : "serve"), mounts[..kept]),
                WithMounts(StackLab.WebServer("web", version, program, random.Chance(30) ? [StackLab.Needs(name)] : []), mounts[kept..]),
                agent with { TaskTemplate = agent.TaskTemplate with { Placement = placement } },
                .. migrations,
            ],
        };
    }

    private ServiceSpec WithMounts(ServiceSpec spec, Mount[] mounts) => spec with
    {
        UpdateConfig = new() { Parallelism = 1, Order = random.Chance(50) ? "start-first" : "stop-first" },
        TaskTemplate = spec.TaskTemplate with { ContainerSpec = spec.TaskTemplate.ContainerSpec! with { Mounts = mounts } },
    };
}
