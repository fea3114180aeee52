using Csi.V1;
using Orchestrator.Shared.Model.Volumes.Csi;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;
using Orchestrator.Worker.Volumes.Csi;
using static Orchestrator.Tests.Unit.Worker.Volumes.Csi.CsiHost;

namespace Orchestrator.Tests.Unit.Worker.Volumes.Csi;

/// <summary>The calls of a plugin's controller, and the messages for a plugin that fails.</summary>
public sealed class CsiClientTests
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_plugin_gets_the_access_mode_the_size_and_the_secrets()
    {
        await using var host = await StartAsync();
        var spec = new ClusterVolumeSpec
        {
            AccessMode = new() { Scope = VolumeScope.ManyNodes, Sharing = VolumeSharing.OneWriter, BlockVolume = new() },
            CapacityRange = new() { RequiredBytes = 5 },
        };
        Assert.Equal("data", (await new CsiController(host.Plugins).CreateAsync(Data with { Spec = spec }, Stop)).VolumeId);
        var request = host.Plugin.LastCreate!;
        var capability = Assert.Single(request.VolumeCapabilities);
        Assert.Equal(VolumeCapability.Types.AccessMode.Types.Mode.MultiNodeSingleWriter, capability.AccessMode.Mode);
        Assert.NotNull(capability.Block);
        Assert.Equal((5L, "hunter2\n"), (request.CapacityRange.RequiredBytes, request.Secrets["password"]));
    }

    [Fact]
    public async Task An_error_of_the_plugin_is_shown_without_secrets_and_control_characters()
    {
        await using var host = await StartAsync();
        host.Plugin.Faults["CreateVolume"] = () => throw new RpcException(RpcStatus.Internal, "login -p hunter2 failed\e[2J");
        var failure = await Assert.ThrowsAsync<CsiException>(() => new CsiController(host.Plugins).CreateAsync(Data, Stop));
        Assert.Equal(@"CreateVolume of CSI plugin hostpath failed (Internal): login -p *** failed\u001b[2J", failure.Message);
        Assert.DoesNotContain("hunter2", failure.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_plugin_that_hangs_is_named()
    {
        await using var host = await StartAsync(TimeSpan.FromMilliseconds(50));
        var hanging = new TaskCompletionSource();
        host.Plugin.Faults["DeleteVolume"] = () => hanging.Task;
        var failure = await Assert.ThrowsAsync<CsiException>(() => new CsiController(host.Plugins).DeleteAsync(Data, Stop));
        hanging.SetResult();
        Assert.EndsWith("of CSI plugin hostpath has not responded in time", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_missing_plugin_is_named_with_the_ways_to_provide_it()
    {
        await using var host = await StartAsync();
        var other = Data with { Driver = "ceph" };
        var failure = await Assert.ThrowsAsync<CsiException>(() => new CsiController(host.Plugins).CreateAsync(other, Stop));
        Assert.Matches("^there is no CSI plugin ceph on the leader.*/ceph/csi.sock$", failure.Message);
    }

    [Fact]
    public async Task A_plugin_that_is_not_ready_is_a_condition_and_is_not_offered()
    {
        await using var host = await StartAsync();
        host.Plugin.IsReady = false;
        Assert.Empty(await host.Plugins.DescribeAsync());
        Assert.Equal(("CsiPluginDown", "hostpath"), host.Conditions.Current.Select(one => (one.Type, one.Subject)).Single());
    }
}
