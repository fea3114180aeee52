using Orchestrator.Linux;

namespace Orchestrator.Tests.Unit.Linux;

public sealed class MountVisibilityTests
{
    private const string Here =
        "21 1 0:20 / / rw,relatime shared:1 - ext4 /dev/vda rw\n30 21 0:25 / /run rw,nosuid shared:5 - tmpfs tmpfs rw\n";

    [Theory]
    [InlineData("21 1 0:20 / / rw shared:1 - ext4 /dev/vda rw\n30 21 0:25 / /run rw shared:5 - tmpfs tmpfs rw\n", true)]
    [InlineData("21 1 0:20 / / rw master:1 - ext4 /dev/vda rw\n30 21 0:25 / /run rw shared:9 master:5 - tmpfs tmpfs rw\n", true)]
    [InlineData("21 1 0:20 / / rw - ext4 /dev/vda rw\n30 21 0:25 / /run rw - tmpfs tmpfs rw\n", false)] // unshare -m
    // A /run of its own.
    [InlineData("21 1 0:20 / / rw shared:1 - ext4 /dev/vda rw\n30 21 0:31 / /run rw shared:7 - tmpfs tmpfs rw\n", false)]
    public void Mounts_propagate_to_peers_and_slaves_of_their_parent_mount(string there, bool reaches)
        => Assert.Equal(reaches, MountVisibility.Propagates(Here, there, "/run/orch"));

    [Fact]
    public void Private_mounts_do_not_propagate_and_this_process_sees_its_own()
    {
        const string closed = "21 1 0:20 / / rw - ext4 /dev/vda rw\n";
        Assert.False(MountVisibility.Propagates(closed, closed, "/run/orch"));
        Assert.True(MountVisibility.IsVisibleTo(Environment.ProcessId, "/run/orch"));
    }
}
