using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Proposals;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Tests.Unit.Manager.State;

public sealed class ServiceCommandTests
{
    private readonly Scene scene = new();

    [Fact]
    public void A_name_in_use_is_refused_by_name()
    {
        scene.Create(Scene.Spec("web"));
        var refusal = scene.Refused(Scene.Spec("web"));
        Assert.Equal(RefusalKind.Conflict, refusal!.Kind);
        Assert.Equal("name conflicts with an existing object: service web already exists", refusal.Message);
        Assert.Single(scene.State.Services);
    }

    [Fact]
    public void An_update_with_an_old_version_is_out_of_sequence()
    {
        var id = scene.Create(Scene.Spec("web"));
        var version = scene.State.Services[id].Version.Index;
        Assert.Null(scene.Update(id, s => Scene.WithImage(s, "web:2")).Refusal);
        var outcome = scene.Do(new UpdateService(id, version, Scene.Spec("web")) { At = scene.Now }).Outcome;
        Assert.Equal(RefusalKind.OutOfSequence, outcome.Refusal!.Kind);
        Assert.Equal($"update out of sequence: service web is at version {scene.State.Services[id].Version.Index}, not {version}",
            outcome.Refusal.Message);
    }

    /// <summary>Managers of release 0.1.0 count every write.</summary>
    [Theory]
    [InlineData(7, null)]
    [InlineData(0, RefusalKind.OutOfSequence)]
    public void The_cluster_s_own_writes_to_a_service_do_not_outdate_a_client_s_version(int rules, RefusalKind? refused)
    {
        var id = scene.Create(Scene.Spec("web"));
        var read = scene.State.Services[id];
        Assert.Null(
            scene.Do(new SetUpdateStatus(id, read.SpecVersion.Index, new() { State = UpdateState.Updating })
            {
                At = scene.Now, Rules = rules,
            }).Outcome.Refusal);
        Assert.Null(scene.Do(new SetServicePorts(id, new(), []) { At = scene.Now, Rules = rules }).Outcome.Refusal);
        var outcome = scene.Do(new UpdateService(id, read.Version.Index, Scene.Spec("web")) { At = scene.Now, Rules = rules }).Outcome;
        Assert.Equal(refused, outcome.Refusal?.Kind);
    }

    [Fact]
    public void A_user_namespace_stays_when_an_update_does_not_speak_of_it()
    {
        static ServiceSpec With(ServiceSpec spec, Privileges? privileges) =>
            spec with
            {
                TaskTemplate = spec.TaskTemplate with { ContainerSpec = spec.TaskTemplate.ContainerSpec! with { Privileges = privileges } },
            };

        var id = scene.Create(With(Scene.Spec("web"), new Privileges { UserNamespace = "host" }));
        Assert.Null(scene.Update(id, s => With(Scene.WithImage(s, "web:2"), new Privileges { NoNewPrivileges = true })).Refusal);
        var kept = scene.State.Services[id].Spec.TaskTemplate.ContainerSpec!.Privileges!;
        Assert.Equal(("host", true), (kept.UserNamespace, kept.NoNewPrivileges));
        Assert.Null(scene.Update(id, s => With(s, new Privileges { UserNamespace = "default" })).Refusal);
        Assert.Equal("default", scene.State.Services[id].Spec.TaskTemplate.ContainerSpec!.Privileges!.UserNamespace);
    }

    [Fact]
    public void What_stock_clients_do_not_know_of_a_container_stays_when_they_post_its_spec_back()
    {
        static ServiceSpec With(ServiceSpec spec, ContainerExtension? own) =>
            spec with { TaskTemplate = spec.TaskTemplate with { ContainerSpec = spec.TaskTemplate.ContainerSpec! with { Orch = own } } };

        var own = new ContainerExtension { Privileged = true, Devices = [new() { PathOnHost = "/dev/fuse" }] };
        var id = scene.Create(With(Scene.Spec("web"), own));
        Assert.Null(scene.Update(id, s => With(Scene.WithImage(s, "web:2"), null)).Refusal);
        Assert.Equal(own, scene.State.Services[id].Spec.TaskTemplate.ContainerSpec!.Orch);
        Assert.Null(scene.Update(id, s => With(s, new() { Devices = new List<DeviceMapping>() })).Refusal);
        Assert.Null(scene.State.Services[id].Spec.TaskTemplate.ContainerSpec!.Orch);
    }

    [Fact]
    public void The_object_version_is_the_index_of_its_entry()
    {
        var id = scene.Create(Scene.Spec("web"));
        Assert.Equal(scene.State.Index, scene.State.Services[id].Version.Index);
    }

    [Fact]
    public void A_retried_command_creates_nothing_twice()
    {
        var command = new CreateService(new("a"), Scene.Spec("web")) { At = scene.Now, RequestId = "r" };
        var first = scene.Do(command).Outcome;
        var again = scene.Do(command with { Id = new("b") });
        Assert.Equal(first, again.Outcome);
        Assert.Empty(again.Changes);
        Assert.Single(scene.State.Services);
    }

    [Fact]
    public void Request_ids_are_forgotten_when_there_are_too_many()
    {
        for (var i = 0; i < IdempotencyCache.Capacity + 10; i++)
            scene.Do(new RemoveService(new("nobody")) { At = scene.Now, RequestId = $"r{i}" });
        Assert.Equal(IdempotencyCache.Capacity, scene.State.Requests.Oldest.Count());
        Assert.Null(scene.State.Requests.Find("r9"));
        Assert.NotNull(scene.State.Requests.Find("r10"));
    }

    [Fact]
    public void A_network_is_found_by_name_or_id_and_stored_by_id()
    {
        var network = scene.Network("front");
        var byName = scene.Create(Scene.On(Scene.Spec("a"), "front"));
        var byId = scene.Create(Scene.On(Scene.Spec("b"), network.Value));
        Assert.Equal(network.Value, scene.State.Services[byName].Spec.TaskTemplate.Networks[0].Target);
        Assert.Equal(network.Value, scene.State.Services[byId].Spec.TaskTemplate.Networks[0].Target);
        Assert.Equal("network back not found", scene.Refused(Scene.On(Scene.Spec("c"), "back"))!.Message);
    }

    [Theory]
    [InlineData("ingress", "ingress", "port '8080' is already in use by service 'web' (ID) as an ingress port")]
    [InlineData("ingress", "host", "port '8080' is already in use by service 'web' (ID) as an ingress port")]
    [InlineData("host", "ingress", "port '8080' is already in use by service 'web' (ID) as a host-published port")]
    [InlineData("host", "host", null)]
    public void Published_ports_conflict_unless_both_are_host_ports(string first, string second, string? message)
    {
        PortConfig Port(string mode) => new() { TargetPort = 80, PublishedPort = 8080, PublishMode = mode };
        var id = scene.Create(Scene.Publishing(Scene.Spec("web"), Port(first)));
        var refusal = scene.Refused(Scene.Publishing(Scene.Spec("other"), Port(second)));
        Assert.Equal(message?.Replace("ID", id.Value), refusal?.Message);
    }

    [Theory]
    [InlineData("127.0.0.1", "10.0.0.5", true)]
    [InlineData("127.0.0.1", "127.0.0.1", false)]
    [InlineData("127.0.0.1", null, false)]
    [InlineData(null, "127.0.0.1", false)]
    public void The_same_port_on_another_address_is_free(string? first, string? second, bool free)
    {
        PortConfig Port(string? address) => new() { TargetPort = 80, PublishedPort = 8080, HostIp = address };
        scene.Create(Scene.Publishing(Scene.Spec("web"), Port(first)));
        Assert.Equal(free, scene.Refused(Scene.Publishing(Scene.Spec("other"), Port(second))) is null);
    }

    [Fact]
    public void Ports_stay_on_their_addresses_when_an_update_does_not_speak_of_them()
    {
        static PortConfig Port(string? address, int published = 8080) =>
            new() { TargetPort = 80, PublishedPort = published, HostIp = address };
        var id = scene.Create(Scene.Publishing(Scene.Spec("web"), Port("127.0.0.1"), Port("10.0.0.5"), Port("0.0.0.0", 8081)));
        string Addresses() => string.Join(' ', scene.State.Services[id].Spec.EndpointSpec!.Ports.Select(p => p.HostIp ?? "*"));
        Assert.Equal("127.0.0.1 10.0.0.5 *", Addresses());

        var posted = Scene.Publishing(Scene.Spec("web", 2), Port(null), Port(null), Port(null, 8081));
        Assert.Null(Preflight.Check(scene.State, new UpdateService(id, scene.State.Services[id].Version.Index, posted) { At = scene.Now }));
        Assert.Null(scene.Update(id, _ => posted).Refusal);
        Assert.Equal("127.0.0.1 10.0.0.5 *", Addresses());

        Assert.Null(scene.Update(id, s => Scene.Publishing(s, Port(""))).Refusal);
        Assert.Equal("*", Addresses());
    }

    [Fact]
    public void The_same_port_of_another_protocol_is_free()
    {
        scene.Create(Scene.Publishing(Scene.Spec("web"), new PortConfig { TargetPort = 53, PublishedPort = 53 }));
        Assert.Null(
            scene.Refused(Scene.Publishing(Scene.Spec("dns"), new PortConfig { TargetPort = 53, PublishedPort = 53, Protocol = "udp" })));
    }

    [Fact]
    public void A_removed_service_frees_name_and_port_at_once()
    {
        var spec = Scene.Publishing(Scene.Spec("web"), new PortConfig { TargetPort = 80, PublishedPort = 8080 });
        var id = scene.Create(spec);
        scene.Settle();
        scene.Do(new RemoveService(id) { At = scene.Now });
        Assert.Null(scene.Refused(spec));
    }

    [Fact]
    public void Going_back_to_an_old_spec_shares_its_instance_again()
    {
        var id = scene.Create(Scene.Spec("web"));
        var first = scene.State.Services[id].Spec.TaskTemplate;
        scene.Update(id, s => Scene.WithImage(s, "web:2"));
        scene.Update(id, s => Scene.WithImage(s, "web:1"));
        Assert.Same(first, scene.State.Services[id].Spec.TaskTemplate);
    }

    [Fact]
    public void Hooks_stay_when_a_client_does_not_know_them_and_go_when_they_are_empty()
    {
        static ServiceSpec With(ServiceSpec spec, LifecycleHooks? hooks) =>
            spec with { TaskTemplate = spec.TaskTemplate with { ContainerSpec = spec.TaskTemplate.ContainerSpec! with { Hooks = hooks } } };
        var id = scene.Create(With(Scene.Spec("web"), new() { PreStop = [new() { Command = ["bye"] }] }));
        var first = scene.State.Services[id].Spec.TaskTemplate;
        scene.Update(id, s => With(s, null));
        Assert.Same(first, scene.State.Services[id].Spec.TaskTemplate);
        scene.Update(id, s => With(s, new()));
        Assert.Null(scene.State.Services[id].Spec.TaskTemplate.ContainerSpec!.Hooks);
    }

    [Fact]
    public void Rollback_exchanges_spec_and_previous_spec()
    {
        var id = scene.Create(Scene.Spec("web"));
        scene.Update(id, s => Scene.WithImage(s, "web:2"));
        var version = scene.State.Services[id].Version.Index;
        Assert.Null(scene.Do(new UpdateService(id, version, new(), Rollback: true) { At = scene.Now }).Outcome.Refusal);
        Assert.Equal("web:1", scene.State.Services[id].Spec.TaskTemplate.ContainerSpec!.Image);
        Assert.Equal("web:2", scene.State.Services[id].PreviousSpec!.TaskTemplate.ContainerSpec!.Image);
    }

    [Fact]
    public void A_service_without_a_previous_spec_cannot_roll_back()
    {
        var id = scene.Create(Scene.Spec("web"));
        var outcome = scene.Do(
            new UpdateService(id, scene.State.Services[id].Version.Index, new(), Rollback: true) { At = scene.Now }).Outcome;
        Assert.Equal("service web does not have a previous spec", outcome.Refusal!.Message);
    }

    [Fact]
    public void Mode_and_name_cannot_change()
    {
        var id = scene.Create(Scene.Spec("web"));
        Assert.StartsWith(
            "service mode change is not allowed", scene.Update(id, s => s with { Mode = new() { Global = new() } }).Refusal!.Message,
            StringComparison.Ordinal);
        Assert.Contains("renaming services is not supported", scene.Update(id, s => s with { Name = "other" }).Refusal!.Message);
    }

    [Fact]
    public void Nothing_works_before_the_cluster_is_made()
    {
        var applied = Orchestrator.Manager.State.Apply.CommandApplier.Run(
            ClusterState.Empty, 1, new CreateService(new("a"), Scene.Spec("web")) { At = scene.Now });
        Assert.Contains("swarm init", applied.Outcome.Refusal!.Message);
    }
}
