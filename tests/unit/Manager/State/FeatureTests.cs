using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Proposals;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Tests.Unit.Manager.Dispatch;

namespace Orchestrator.Tests.Unit.Manager.State;

/// <summary>A cluster where a node runs the release before the one that has a feature.</summary>
public sealed class FeatureTests
{
    private static readonly DeviceMapping Device = new() { PathOnHost = "/dev/kmsg" };

    private readonly Scene scene = new(2);

    public static TheoryData<ServiceSpec, string, string> Newer => new()
    {
        { Scene.Publishing(Scene.Spec("web"),
            new PortConfig { TargetPort = 80, PublishedPort = 80, HostIp = "127.0.0.1" }), "a port on one address", "0.10.0" },
        { Having(new() { Privileged = true }), "a privileged service", "0.10.0" },
        { Having(new() { Devices = [Device] }), "a service with devices of its host", "0.10.0" },
        { Having(new() { DeviceCgroupRules = ["c 1:* r"] }), "a service with devices of its host", "0.10.0" },
        { Having(new() { CpusetCpus = "0" }), "a limit of swap or a choice of processors for a service", "0.10.0" },
        { Having(new() { MemorySwappiness = 0 }), "a limit of swap or a choice of processors for a service", "0.10.0" },
        { Having(new() { ShmSize = 1 << 20 }), "a size of /dev/shm for a service", "0.10.0" },
        { Having(new() { PidMode = "host" }), "a service in namespaces of its host", "0.10.0" },
        { Logging("syslog"), "a log driver that sends lines elsewhere", "0.10.0" },
        { Logging("fluentd"), "a log driver that sends lines elsewhere", "0.10.0" },
        { Scene.On(Scene.Spec("web"), "bridge", "front"), "a service on its host's bridge and on a network of the cluster", "0.10.0" },
    };

    [Theory]
    [MemberData(nameof(Newer))]
    public void A_service_that_an_older_node_would_misunderstand_is_refused_until_that_node_is_upgraded(
        ServiceSpec spec, string feature, string since)
    {
        var create = new CreateService(new("x"), spec) { At = scene.Now };
        Assert.Null(Preflight.Check(scene.State, create));
        Run("0.1.0");
        Assert.Contains($"{feature} needs orch {since} on every node: upgrade host-2 first",
            Preflight.Check(scene.State, create)!.Problems.Select(p => p.Message));
        Run(since);
        Assert.Null(Preflight.Check(scene.State, create));
    }

    [Fact]
    public void A_stack_setting_that_older_releases_ignored_is_ignored_with_a_warning()
    {
        var spec = Having(new() { ShmSize = 1 << 20, PidMode = "host", Privileged = true });
        var warnings = new List<string>();
        Assert.Same(spec, ServiceCapabilities.RemoveIgnored(spec, [.. scene.State.Nodes.Values], warnings));
        Run("0.1.0");
        Assert.Equal(new ContainerExtension { Privileged = true },
            ServiceCapabilities.RemoveIgnored(spec, [.. scene.State.Nodes.Values], warnings).TaskTemplate.ContainerSpec!.Orch);
        Assert.Equal(
            [
                "web: a size of /dev/shm for a service needs orch 0.10.0 on every node and is ignored: upgrade host-2, then deploy again",
                "web: a service in namespaces of its host needs orch 0.10.0 on every node and is ignored: "
                    + "upgrade host-2, then deploy again",
            ],
            warnings);
    }

    [Fact]
    public void A_node_of_an_older_release_that_joins_later_gets_neither_its_tasks_nor_its_ports()
    {
        scene.Create(
            Scene.Publishing(Having(new() { Privileged = true }),
                new PortConfig { TargetPort = 80, PublishedPort = 80, HostIp = "127.0.0.1" }) with { Mode = new() { Global = new() } });
        Run("0.1.0");
        scene.Settle();
        Assert.Equal(
            "no suitable node (an older release on 1 node, which lacks a feature that the service needs: a privileged service)",
            scene.Tasks.Single(t => t.Status.State == TaskState.Pending).Status.Err);
        int Ports(string node) => new DispatchScene(scene)[new NodeId(node)].Next()!.Endpoints!.Ports.Count;
        Assert.Equal((1, 0), (Ports("node-1"), Ports("node-2")));
    }

    private static ServiceSpec Logging(string driver)
    {
        var spec = Scene.Spec("web");
        return spec with { TaskTemplate = spec.TaskTemplate with { LogDriver = new() { Name = driver } } };
    }

    private void Run(string release)
    {
        var node = scene.State.Nodes[new("node-2")];
        scene.Do(new RegisterNode(node.Id, node.Description! with { Engine = new() { EngineVersion = release } }, "10.0.0.2")
        {
            At = scene.Now,
        });
    }

    private static ServiceSpec Having(ContainerExtension own) => new()
    {
        Name = "web",
        TaskTemplate = new() { ContainerSpec = new() { Image = "web:1", Orch = own } },
    };
}
