using Orchestrator.Manager.Dispatch.Endpoints;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Networking;
using Orchestrator.Shared.Protocol;
using Orchestrator.Tests.Unit.Manager.Deploys;

namespace Orchestrator.Tests.Unit.Manager.Dispatch;

public sealed class ComposeNameTests : ComposeScene
{
    private readonly DispatchScene dispatch;

    public ComposeNameTests()
    {
        Scene = new();
        DispatchScene.Register(Scene, 1);
        Scene.Network("back", "10.77.0.0/24");
        dispatch = new(Scene);
    }

    private EndpointTable Table
    {
        get
        {
            dispatch[1].Next();
            return dispatch[1].Endpoints;
        }
    }

    [Fact]
    public void Peers_but_no_visitors_reach_a_started_task_while_none_is_healthy()
    {
        var spec = Scene.Publishing(Service("a_db", "back"), new PortConfig { TargetPort = 80, PublishedPort = 80 });
        Create(spec with { Mode = new() { Replicated = new() { Replicas = 2 } } });
        Scene.Report(Scene.Tasks[0], TaskState.Starting);
        Assert.Equal([Address(0)], Table.VirtualAddresses.Single().Backends);
        Assert.Empty(Table.Ports.Single().Backends);
        Scene.Report(Scene.Tasks[1], TaskState.Running);
        Assert.Equal([Address(1)], Table.VirtualAddresses.Single().Backends);
    }

    [Fact]
    public void A_numbered_name_is_the_virtual_address_until_the_service_has_several_replicas()
    {
        Create(Service("a_db", "back"));
        Assert.Equal(Table.VirtualAddresses.Single().Address, Resolve("a-db-1"));
        Scene.Update(Stored("a_db").Id, spec => spec with { Mode = new() { Replicated = new() { Replicas = 2 } } });
        Converge();
        Assert.Equal((Address(0), Address(1)), (Resolve("a-db-1"), Resolve("a-db-2")));
    }

    [Fact]
    public void The_name_of_a_started_service_is_its_fixed_address()
    {
        var (spec, options) = (Service("a_db"), new Dictionary<string, string> { [KeptAddresses.FixedOption] = "10.77.0.9" });
        Create(spec with { TaskTemplate = spec.TaskTemplate with { Networks = [new() { Target = "back", DriverOpts = options }] } });
        Assert.Equal(Table.VirtualAddresses.Single().Address, Resolve("a_db"));
        Converge();
        Assert.Equal("10.77.0.9", Resolve("a_db"));
    }

    private void Create(ServiceSpec spec)
    {
        Scene.Create(spec);
        Scene.Settle();
    }

    private string Resolve(string name) => Table.Names.Single(entry => entry.Name == name).Addresses.Single();

    private string Address(int task) => PlacedTask.Plain(Scene.Tasks[task].NetworksAttachments[0].Addresses[0]);
}
