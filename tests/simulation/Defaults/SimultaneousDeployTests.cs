using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Simulation.Control;
using Orchestrator.Tests.Simulation.Liveness;

namespace Orchestrator.Tests.Simulation.Defaults;

/// <summary>The deploys of two stacks reach the leader before either is applied.</summary>
public sealed class SimultaneousDeployTests
{
    [Theory]
    [InlineData("pgdata", "pgdata", 1)]
    [InlineData("pgdata", "pgdata-staging", 2)]
    public void Only_one_of_them_gets_a_volume(string first, string second, int accepted)
    {
        var world = new World();
        var now = world.Time.GetUtcNow();
        var (cluster, log) = (new Cluster(1), new SharedLog(world.Time, new(1)));
        var replica = log.Join(new(1), cluster);
        cluster.ProposeThrough(replica);
        log.Elect(replica);
        Propose(new InitSwarm(new() { Id = "swarm" }, Sites.Node(1)) { At = now });

        var outcomes = Propose(Deploy("shop", first, now), Deploy("staging", second, now));

        Assert.Equal(accepted, outcomes.Count(outcome => outcome.Refusal is null));
        Assert.Equal(accepted, cluster.Current.Services.Count);

        Outcome[] Propose(params Command[] commands) => world.Run(
            () => Task.WhenAll(commands.Select(one => cluster.ProposeAsync(one, CancellationToken.None))), TimeSpan.FromMinutes(1));
    }

    private static DeployStack Deploy(string stack, string volume, DateTimeOffset now)
    {
        var labels = new Dictionary<string, string> { [StackSpec.NamespaceLabel] = stack };
        var mount = new Mount { Type = "volume", Source = volume, Target = "/data", VolumeOptions = new() { Labels = labels } };
        var service = new ServiceSpec
        {
            Name = $"{stack}_db", Labels = labels, TaskTemplate = new() { ContainerSpec = new() { Image = "db:1", Mounts = [mount] } },
        };
        return new(stack, new() { Services = [service] }, [], [new(service.Name)]) { At = now };
    }
}
