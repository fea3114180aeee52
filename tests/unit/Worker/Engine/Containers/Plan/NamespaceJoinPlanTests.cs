using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Engine.Containers.Plan;

namespace Orchestrator.Tests.Unit.Worker.Engine.Containers.Plan;

public sealed class NamespaceJoinPlanTests
{
    private readonly Dictionary<string, ContainerSnapshot> others = [];

    [Fact]
    public void A_container_takes_the_namespaces_of_the_named_ones_and_the_files_of_the_network_s_owner()
    {
        Add("owner", 10, new HostConfig());
        Add("guest", 11, new HostConfig { NetworkMode = "container:owner", IpcMode = "shareable" });
        var plan = Plan(new HostConfig { NetworkMode = "container:guest", PidMode = "container:owner", IpcMode = "container:guest" });
        Assert.Equal(
            new NamespaceJoinPlan
            {
                NetnsPath = "/proc/11/ns/net", FilesDirectory = "/c/owner", PidPath = "/proc/10/ns/pid", IpcPath = "/proc/11/ns/ipc",
                ShmDirectory = "/c/guest/shm",
            },
            plan);
    }

    [Fact]
    public void A_container_that_joins_nothing_has_no_paths() =>
        Assert.Equal(new NamespaceJoinPlan(), Plan(new HostConfig { NetworkMode = "host", IpcMode = "shareable" }));

    [Fact]
    public void Two_containers_that_name_each_other_s_network_do_not_hang_the_start()
    {
        Add("a", 10, new HostConfig { NetworkMode = "container:b" });
        Add("b", 11, new HostConfig { NetworkMode = "container:a" });
        Assert.Equal("/proc/10/ns/net", Plan(new HostConfig { NetworkMode = "container:a" }).NetnsPath);
    }

    [Fact]
    public void A_joined_container_is_found_after_its_renaming_and_one_that_took_a_removed_one_s_name_too()
    {
        Add("id1", 10, new HostConfig(), name: "web");
        var names = new Dictionary<string, string>();
        var host = NamespaceModes.ById(
            new HostConfig { NetworkMode = "container:web", PidMode = "host", IpcMode = "container:id1" }, Find, names);
        Assert.Equal(("container:id1", "host", "container:id1"), (host.NetworkMode, host.PidMode, host.IpcMode));
        var container = Container("self", host with { IpcMode = "private" }) with { JoinedNames = names };

        Add("id1", 10, new HostConfig(), name: "renamed");
        Add("id2", 20, new HostConfig(), name: "web");
        Assert.Equal("/proc/10/ns/net", NamespaceJoinPlan.Build(container, Find, "/c").NetnsPath);
        others.Remove("id1");
        Assert.Equal("/proc/20/ns/net", NamespaceJoinPlan.Build(container, Find, "/c").NetnsPath);
        others.Remove("id2");
        Assert.Throws<InvalidContainerException>(() => NamespaceJoinPlan.Build(container, Find, "/c"));
    }

    [Theory]
    [InlineData("container:nobody", "No such container: nobody")]
    [InlineData("container:self", "cannot join own PID namespace")]
    [InlineData("container:ended", "failed to join PID namespace: container ended is not running")]
    public void A_container_that_cannot_be_joined_is_refused_with_the_reason(string mode, string reason)
    {
        Add("self", 10, new HostConfig());
        Add("ended", 0, new HostConfig());
        var refused = Assert.Throws<InvalidContainerException>(() => Plan(new HostConfig { PidMode = mode }));
        Assert.Contains(reason, refused.Message, StringComparison.Ordinal);
    }

    private NamespaceJoinPlan Plan(HostConfig host) => NamespaceJoinPlan.Build(Container("self", host), Find, "/c");

    private ContainerSnapshot? Find(string reference) =>
        others.GetValueOrDefault(reference) ?? others.Values.FirstOrDefault(o => o.Container.Name == reference);

    private void Add(string id, int pid, HostConfig host, string? name = null) => others[id] = new ContainerSnapshot(
        Container(id, host) with { Name = name ?? id },
        new StoredState { Status = pid > 0 ? ContainerStatus.Running : ContainerStatus.Exited, Pid = pid },
        Task.CompletedTask);

    private static StoredContainer Container(string id, HostConfig host) => new()
    {
        Id = id, Name = id, Created = DateTimeOffset.UnixEpoch, ImageId = "sha256:1",
        Config = new ContainerConfig { Image = "app:1" }, HostConfig = host,
    };
}
