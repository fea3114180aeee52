using System.Buffers.Binary;
using Orchestrator.Manager.Api;
using Orchestrator.Manager.Leadership;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Tests.Simulation.Planning;

namespace Orchestrator.Tests.Simulation.Versions;

/// <summary>
/// Random deploys, updates and rollbacks of one stack by a client that names only tags. Meanwhile tags move, registries do not respond,
/// tasks and nodes fail, and new leaders with other clocks start from a snapshot.
/// </summary>
internal sealed class VersionRun
{
    private const int Events = 50;
    private const int MaxTurns = 50;

    private static readonly Dictionary<string, string> Labels = new() { [StackSpec.NamespaceLabel] = "s" };
    private static readonly string[] Images = ["a.example/web", "a.example/other", "b.example/web", "c.example/web"];

    private readonly SeededRandom random;
    private readonly IdSource ids;
    private readonly RandomEvents events;
    private WorkQueue queue = new();
    private ClusterState state = ClusterState.Empty;
    private DateTimeOffset now = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private int pushes;
    private bool isRegistryDown;

    internal VersionRun(ulong seed)
    {
        random = new(seed);
        ids = new(bytes =>
        {
            bytes.Clear();
            BinaryPrimitives.WriteUInt64LittleEndian(bytes, random.Next());
        });
        events = new(random, ids);
    }

    /// <summary>The digest of every tag now.</summary>
    private string Digest => $"sha256:{pushes:x64}";

    internal async Task RunAsync()
    {
        Apply(new InitSwarm(new() { Id = "swarm" }, RandomEvents.NewNode(0)) { At = now });
        Apply(new JoinNode(RandomEvents.NewNode(1)) { At = now });
        for (var i = 0; i < Events; i++)
        {
            (pushes, isRegistryDown) = (pushes + random.Below(2), random.Chance(15));
            var (before, request) = (state, await RequestAsync());
            Apply(request);
            if (request is DeployStack or UpdateService { Rollback: false } or ReplacePayload)
                VersionInvariants.TagsAreResolvedOnce(before, state, request is ReplacePayload || isRegistryDown ? null : Digest);
            if (random.Chance(10))
                Apply(ForNode(RandomEvents.NewNode(1)));
            if (random.Chance(5))
                await ChangeLeaderAsync();
            for (var rounds = random.Below(3); rounds > 0; rounds--)
            {
                Settle();
                Apply(events.Report(state, now, share: 80, failures: 15));
                now += TimeSpan.FromSeconds(random.Below(12));
            }
        }
    }

    private Command ForNode(Node node) => state.Nodes[node.Id].Status.State == NodeState.Down
        ? new RegisterNode(node.Id, node.Description!, "") { At = now }
        : new SetNodeState(node.Id, NodeState.Down, "silent", now) { At = now };

    private async Task<Command> RequestAsync()
    {
        var resolver = new TagResolver(state, PinAsync);
        var (service, secret) = (state.ServiceIndex.Named($"s_{random.Below(2)}"), state.SecretNamed("s_key"));
        if (service is null || secret is null || random.Chance(25))
            return (await resolver.ResolveAsync(Deploy(), CancellationToken.None)).Value;
        var image = Images[random.Below(Images.Length)];
        var update = new UpdateService(service.Id, service.Version.Index, service.Spec) { At = now };
        return random.Below(8) switch
        {
            0 => new RestoreService(service.Id, state.ServiceHistories[service.Id].Newest.Stamp.Number - random.Below(11)) { At = now },
            1 => new RestoreStack("s", state.StackHistories["s"].NewestNumber - random.Below(11))
            {
                At = now, ServiceIds = new Dictionary<string, string> { ["s_0"] = ids.Next(), ["s_1"] = ids.Next() },
            },
            2 => new ReplacePayload(secret.Id, secret.Version.Index, ids.Next()) { At = now, Secret = Secret() },
            3 => update with { Rollback = true },
            4 or 5 => (await resolver.ResolveAsync(
                update with { Spec = service.Spec with { Mode = Mode() } }, CancellationToken.None)).Value,
            _ => (await resolver.ResolveAsync(
                update with { Spec = Spec(service.Spec.Name, image), Registry = Login(image) }, CancellationToken.None)).Value,
        };
    }

    private DeployStack Deploy()
    {
        var services = Enumerable.Range(0, 2).Where(_ => random.Chance(85))
            .Select(i => Spec($"s_{i}", Images[random.Below(2) * 2])).ToList();
        var stack = new StackSpec { Services = services, Secrets = [Secret()], Prune = true };
        return new("s", stack, [], [.. services.Select(_ => new ServiceId(ids.Next()))])
        {
            At = now,
            SecretIds = [ids.Next()],
            Registries = services.ToDictionary(s => s.Name, s => Login(RegistryLogin.ImageOf(s.TaskTemplate))),
        };
    }

    private ServiceSpec Spec(string name, string image) => new()
    {
        Name = name,
        Labels = Labels,
        Mode = Mode(),
        UpdateConfig = new() { Parallelism = 1, FailureAction = random.Chance(50) ? "rollback" : "pause" },
        TaskTemplate = new()
        {
            ContainerSpec = new() { Image = image, Secrets = [new() { SecretName = "s_key", File = new() { Name = "key" } }] },
        },
    };

    private ServiceMode Mode() => new() { Replicated = new() { Replicas = 1 + (ulong)random.Below(3) } };

    private SecretSpec Secret() => new() { Name = "s_key", Labels = Labels, Data = [(byte)random.Below(random.Chance(50) ? 1 : 200)] };

    /// <summary>Each repository has an account of its own.</summary>
    private static RegistryAuth Login(string image) => new RegistryAuth { Username = image }.BoundTo(image);

    private Task<ResolvedTag?> PinAsync(string image, RegistryAuth login, CancellationToken stop)
    {
        Assert.True(login.IsEmpty || login.Username == image, $"the registry of {image} got the login of {login.Username}");
        return Task.FromResult(isRegistryDown ? null : new ResolvedTag(Digest));
    }

    private async Task ChangeLeaderAsync()
    {
        using var snapshot = new MemoryStream([.. StateSnapshot.Lines(state).SelectMany(line => line)]);
        var loaded = await StateSnapshot.ReadAsync(snapshot, CancellationToken.None);
        Assert.Equal(StateSnapshot.Digest(state), StateSnapshot.Digest(loaded));
        (state, queue, now) = (loaded, new(), now + TimeSpan.FromSeconds(random.Below(120) - 60));
    }

    private void Settle()
    {
        for (var turns = 0; turns < MaxTurns; turns++)
        {
            if (ControlTurn.Plan(queue, state, now, ids).Commands is { Count: > 0 } commands)
                Apply(new Turn(commands) { At = now });
            else if (!queue.HasWork)
                return;
        }
    }

    private void Apply(Command command)
    {
        var applied = CommandApplier.Run(state, state.Index + 1, command with { Rules = ApplyRules.Newest });
        state = applied.Fault is { } fault ? throw fault : applied.State;
        now += TimeSpan.FromMilliseconds(1);
        VersionInvariants.Check(state);
    }
}
