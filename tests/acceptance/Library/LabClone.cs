using Orchestrator.Server.Lab;

namespace Orchestrator.Tests.Acceptance.Library;

/// <summary>A further server on a lab's network, which is started from the image of a host's disk and has another address.</summary>
internal sealed class LabClone : IAsyncDisposable
{
    private const int HostNumber = 90;

    private readonly ScratchFolder folder = new();
    private readonly CommandRunner lan;
    private string? pid;

    private LabClone(LabCluster lab)
    {
        lan = lab.Inside(LabPaths.Switch);
        Address = LabUpPlan.AddressOf(lab.State.Network, HostNumber).ToString();
    }

    internal string Address { get; }

    internal CommandRunner Orch => new([OrchBinary.Path, "-H", $"unix://{folder.At("orch.sock")}"]);

    internal static async Task<LabClone> StartAsync(LabCluster lab, string host, string image)
    {
        var clone = new LabClone(lab);
        try
        {
            await clone.BootAsync(lab, host, image);
            return clone;
        }
        catch
        {
            await clone.DisposeAsync();
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        await lan.TryAsync("ip link delete clone");
        if (pid is not null)
            await lan.RunAsync($"kill -KILL {pid}");
        await lan.TryAsync("ip netns delete clone");
        folder.Dispose();
    }

    private async Task BootAsync(LabCluster lab, string host, string image)
    {
        await lan.WithInput($"""
            ip netns add clone
            ip link add clone type veth peer name eth0 netns clone
            ip link set clone master lan up
            ip -n clone link set lo up
            ip -n clone address add {Address}/{lab.State.Network.PrefixLength} dev eth0
            ip -n clone link set eth0 up
            ip -n clone route add default via {lab.State.Gateway}
            """).RunAsync("sh -e");
        await File.WriteAllTextAsync(folder.At("boot"), $"""
            hostname {host}
            mount -t tmpfs tmpfs /run
            mkdir /run/data
            mount -o loop {image} /run/data
            {OrchBinary.Path} daemon --data-root /run/data --exec-root /run/orch -H unix://{folder.At("orch.sock")}
            """);
        pid = await lan.SpawnAsync(
            $"nsenter --net=/run/netns/clone unshare --uts --pid --mount-proc --fork --kill-child sh -e {folder.At("boot")}");
        await Orch.EventuallyAsync("version");
    }
}
