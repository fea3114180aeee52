using Orchestrator.Daemon.Roots;

namespace Orchestrator.Tests.Unit.Daemon.Roots;

public sealed class DataRootMountsTests : IDisposable
{
    private readonly string folder = Directory.CreateTempSubdirectory().FullName;

    public void Dispose() => Directory.Delete(folder, recursive: true);

    [Theory]
    [InlineData(@"/dev/sdb /my\040disk ext4 defaults,nofail 0 2", "/my disk")]
    [InlineData("LABEL=a\t/my\\040disk/orch/\txfs", "/my disk/orch")]
    [InlineData(@"/dev/sdb /my\040disk/orch/volumes xfs nofail", "/my disk/orch/volumes")]
    [InlineData(@"/dev/sdb /my\040disk/orch/volumes/one xfs nofail", null)]
    [InlineData(@"/dev/sdb /my\040disk ext4 noauto", null)]
    [InlineData(@"  #/dev/sdb /my\040disk ext4 defaults", null)]
    [InlineData("/dev/sda / ext4 defaults\n/dev/sdb /my ext4 defaults\n/swap none swap sw\nbroken", null)]
    public void The_data_root_needs_the_mounts_above_it_and_those_of_its_directories(string fstab, string? point) =>
        Assert.Equal(point, DataRootMounts.Required(fstab, "/my disk/orch").SingleOrDefault());

    [Fact]
    public void A_link_to_a_disk_that_is_not_mounted_is_followed()
    {
        File.CreateSymbolicLink($"{folder}/lib", "/absent-disk/lib");
        Assert.Equal(["/absent-disk"], DataRootMounts.Required("/dev/sdb /absent-disk ext4 nofail", $"{folder}/lib/orch"));
    }

    [Fact]
    public void Another_data_root_at_the_same_path_is_noticed()
    {
        var roots = new InstanceRoots($"{folder}/data", $"{folder}/run");
        using var held = roots.Claim();
        Assert.False(held.IsReplaced);
        Directory.Move(roots.Data, $"{folder}/hidden");
        Assert.True(held.IsReplaced);
        roots.Claim().Dispose();
        Assert.True(held.IsReplaced);
    }
}
