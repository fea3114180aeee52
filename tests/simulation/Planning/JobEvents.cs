using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Simulation.Planning;

/// <summary>An operator's commands for two jobs that use one secret, at random.</summary>
internal sealed class JobEvents(SeededRandom random, IdSource ids)
{
    private const string Key = "key";

    private readonly RandomSpecs specs = new(random);

    internal Command Next(ClusterState state, DateTimeOffset at)
    {
        if (state.SecretNamed(Key) is not { } secret)
            return new CreateSecret(ids.Next(), new() { Name = Key, Data = [0] }) { At = at };
        var name = $"job{random.Below(2)}";
        if (state.ServiceIndex.Named(name) is not { } job)
            return new CreateService(new(ids.Next()), Create(name)) { At = at };
        return random.Below(12) switch
        {
            0 => new CancelRun(job.Id) { At = at },
            1 => new RunJob(job.Id) { At = at },
            2 => new ControlUpdate(job.Id, specs.Pick(UpdateAction.Pause, UpdateAction.Resume)) { At = at },
            3 or 4 => new ReplacePayload(secret.Id, secret.Version.Index, ids.Next())
            {
                At = at, Secret = new() { Name = Key, Data = [(byte)random.Below(4)] },
            },
            _ => new UpdateService(job.Id, job.Version.Index, specs.Change(job.Spec), Rollback: random.Chance(10)) { At = at },
        };
    }

    private ServiceSpec Create(string name) => new()
    {
        Name = name,
        Mode = random.Chance(40)
            ? new() { GlobalJob = new() }
            : new() { ReplicatedJob = new() { MaxConcurrent = 2, TotalCompletions = 3 } },
        TaskTemplate = new()
        {
            ContainerSpec = new() { Image = "web:0", Secrets = [new() { SecretName = Key, File = new() { Name = Key } }] },
        },
        Orch = random.Chance(30) ? new() { Schedule = new() { Cron = "* * * * *", Overlap = RunOverlap.Queue } } : null,
    };
}
