using System.Diagnostics;
using Orchestrator.Tests.Bench.Cluster;

namespace Orchestrator.Tests.Bench.Volumes;

/// <summary>rsync over ssh between two hosts of a lab, with a key and a server of its own that end with the lab.</summary>
internal sealed class RsyncPeer(BenchLab lab, string from, string to, string address)
{
    private const int Port = 2222;

    /// <summary>The command that reaches the server, without the <see cref="Login"/>.</summary>
    internal string Ssh =>
        $"ssh -F /dev/null -p {Port} -i {Folder}/key -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null -o LogLevel=error";

    internal string Login => $"root@{address}";

    private string Folder => Path.Combine(lab.Data(to), "rsync");

    internal static async Task<RsyncPeer> StartAsync(BenchLab lab, string from, string to)
    {
        var peer = new RsyncPeer(lab, from, to, await lab.AddressAsync(to));
        await lab.RunAsync("exec", to, "--", "sh", "-ec", $"""
            [ -d {peer.Folder} ] && exit
            mkdir -p {peer.Folder} /run/sshd; cd {peer.Folder}; ssh-keygen -q -t ed25519 -N '' -f key
            /usr/sbin/sshd -f /dev/null -p {Port} -h $PWD/key -o AuthorizedKeysFile=$PWD/key.pub -o StrictModes=no -o PidFile=none \
                -o "SetEnv=PATH=$PATH"
            """);
        return peer;
    }

    /// <summary>The seconds of a copy, and of the copy with the sync that makes it durable.</summary>
    internal async Task<(double Copied, double Synced)> CopyAsync(string data)
    {
        var volume = Path.GetFileName(Path.GetDirectoryName(data));
        var began = Stopwatch.GetTimestamp();
        await lab.RunAsync("exec", from, "--", "rsync", "-aHAXS", "-e", Ssh, $"{data}/", $"{Login}:{Folder}/{volume}");
        var copied = Stopwatch.GetElapsedTime(began);
        await lab.RunAsync("exec", to, "--", "sync", "-f", Folder);
        return (copied.TotalSeconds, Stopwatch.GetElapsedTime(began).TotalSeconds);
    }
}
