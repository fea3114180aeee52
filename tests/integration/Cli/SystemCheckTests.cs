namespace Orchestrator.Tests.Integration.Cli;

/// <summary><c>orch system check</c> on this machine's kernel, in namespaces of its own.</summary>
public sealed class SystemCheckTests
{
    [Fact]
    public async Task The_trials_pass_and_leave_nothing_and_a_data_root_on_an_overlay_is_refused()
    {
        Assert.SkipWhen(OrchHost.SkipReason is not null, OrchHost.SkipReason ?? "");
        using var scratch = new ScratchFolder();
        var ran = await Shell.RunAsync("unshare", ["--mount", "--net", "sh", "-ec", $"""
            cd {scratch.Path}; mount -t tmpfs scratch .; cd {scratch.Path}
            mkdir disk lower upper work overlay; mount -t tmpfs disk disk
            mount -t overlay overlay -o lowerdir=lower,upperdir=upper,workdir=work overlay
            {OrchBinary.Path} system check --data-root disk
            {OrchBinary.Path} system check --data-root overlay/orch | grep overlayfs
            groups=$(find /sys/fs/cgroup -maxdepth 2 -name 'orch-check-*' 2>/dev/null || true)
            echo "left: [$(find disk overlay -mindepth 1; nft list tables; ls /proc/sys/net/ipv4/conf | grep check)$groups]"
            """]);
        var lines = ran.Succeeded().Output.TrimEnd().Split('\n')
            .Select(line => string.Join(' ', line.Split(' ', StringSplitOptions.RemoveEmptyEntries))).ToList();
        Assert.All(
            ["ok namespaces", "ok system calls", "ok overlayfs", "ok seccomp", "ok bridge works", "ok veth", "ok nftables"],
            start => Assert.Contains(lines, line => line.StartsWith(start, StringComparison.Ordinal)));
        Assert.StartsWith("missing overlayfs mount overlay", lines[^2], StringComparison.Ordinal);
        Assert.Equal("left: []", lines[^1]);
    }
}
