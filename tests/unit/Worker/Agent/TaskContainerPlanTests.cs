using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Agent.Execution;

namespace Orchestrator.Tests.Unit.Worker.Agent;

public sealed class TaskContainerPlanTests
{
    [Fact]
    public void A_container_has_what_its_service_asks_for_beyond_swarm()
    {
        var own = new ContainerExtension
        {
            Privileged = true, Devices = [new() { PathOnHost = "/dev/fuse" }], DeviceCgroupRules = ["c 1:3 r"], ShmSize = 7,
            IpcMode = "host", PidMode = "host", UtsMode = "host",
            CgroupnsMode = "host", CpusetCpus = "0", CpuShares = 2, MemorySwap = -1, MemorySwappiness = 0, OomKillDisable = true,
        };
        var host = Plan(
            new() { Image = "web:1", Orch = own, Hosts = ["host-gateway gate way", "10.0.0.7 db"], ReadOnly = true }).HostConfig!;
        Assert.Equal(own, new ContainerExtension
        {
            Privileged = host.Privileged, Devices = host.Devices, DeviceCgroupRules = host.DeviceCgroupRules, ShmSize = host.ShmSize,
            IpcMode = host.IpcMode, PidMode = host.PidMode,
            UtsMode = host.UtsMode, CgroupnsMode = host.CgroupnsMode, CpusetCpus = host.CpusetCpus, CpuShares = host.CpuShares,
            MemorySwap = host.MemorySwap,
            MemorySwappiness = host.MemorySwappiness, OomKillDisable = host.OomKillDisable == true,
        });
        Assert.Equal(["gate:host-gateway", "way:host-gateway", "db:10.0.0.7"], host.ExtraHosts);
        Assert.True(host.ReadonlyRootfs);
        Assert.Null(Plan(new() { Image = "web:1" }).HostConfig!.OomKillDisable);
    }

    [Fact]
    public void A_container_has_the_limits_of_block_io_and_real_time()
    {
        var limits = new BlockIoLimits { Weight = 300, WriteIops = [new() { Path = "/dev/a", Rate = 7 }] };
        var host = Plan(new() { Image = "web:1", Orch = new() { BlockIo = limits, CpuRealtimeRuntime = 400 } }).HostConfig;
        Assert.True(host is { BlkioWeight: 300, BlkioDeviceWriteIops: [{ Rate: 7 }], CpuRealtimeRuntime: 400 });
    }

    [Theory]
    [InlineData(4 << 20, 0)]
    [InlineData(6 << 20, 6 << 20)]
    public void A_reservation_that_containers_cannot_have_counts_for_the_scheduler_alone(long reserved, long held) =>
        Assert.Equal(
            held, Plan(new() { Image = "web:1" }, new() { Reservations = new() { MemoryBytes = reserved } }).HostConfig!.MemoryReservation);

    private static ContainerCreateRequest Plan(ContainerSpec container, ResourceRequirements? resources = null) => TaskContainerPlan.Build(
        new TaskAssignment
        {
            Task = new ServiceTask
            {
                Id = new("t"), ServiceName = "web", Slot = 1, Spec = new TaskSpec { ContainerSpec = container, Resources = resources },
            },
        },
        "host-1");
}
