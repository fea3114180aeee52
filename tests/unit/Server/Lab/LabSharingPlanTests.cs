using Orchestrator.Server.Lab;

namespace Orchestrator.Tests.Unit.Server.Lab;

public sealed class LabSharingPlanTests
{
    [Fact]
    public void System_directories_and_their_disks_are_layered_and_the_users_folders_are_shared()
    {
        var (layered, shared) = LabSharingPlan.Plan(
            ["/usr", "/etc", "/home", "/proc", "/tmp", "/var"],
            ["/usr/local", "/var/tmp", "/var/lib/docker/containers/a/shm", "/home/data"],
            ["/var/lib/orch-lab", "/var/tmp", "/home/ada", "/"]);
        Assert.Equal(["/etc", "/usr", "/usr/local", "/var"], layered);
        Assert.Equal(["/home", "/tmp", "/var/lib/orch-lab", "/var/tmp"], shared);
    }

    [Theory]
    [InlineData("/srv/shop", true)]
    [InlineData("/var/www/shop", true)]
    [InlineData("/usr/src/shop", true)]
    [InlineData("/srv", false)]
    [InlineData("/var/lib", false)]
    [InlineData("/etc/orch", false)]
    [InlineData("/usr/local/bin", false)]
    public void The_current_folder_is_shared_only_if_it_may_be_a_project(string folder, bool isShared) =>
        Assert.Equal(isShared, LabSharingPlan.MayBeProject(folder));
}
