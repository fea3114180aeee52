using Orchestrator.Daemon.Roots;
using Orchestrator.Linux;

namespace Orchestrator.Tests.Unit.Daemon.Roots;

public sealed class DiskProbeTests : IDisposable
{
    private readonly DirectoryInfo root = Directory.CreateTempSubdirectory();

    [Fact]
    public async Task Only_a_check_that_writes_changes_the_file_and_it_has_one_block()
    {
        var (probe, file) = (DiskProbe.List(root.FullName).Single(), Path.Combine(root.FullName, DiskProbe.FileName));
        Assert.Null(await probe.CheckAsync(writes: true));
        Assert.Null(await probe.CheckAsync(writes: true));
        File.SetLastWriteTimeUtc(file, DateTime.UnixEpoch);
        Assert.Null(await probe.CheckAsync(writes: false));
        Assert.Equal((4096, DateTime.UnixEpoch), (new FileInfo(file).Length, File.GetLastWriteTimeUtc(file)));
    }

    [Fact]
    public void A_folder_on_another_file_system_has_a_probe_of_its_own()
    {
        var volumes = Directory.CreateSymbolicLink(Path.Combine(root.FullName, "volumes"), "/proc");
        Assert.Equal([new(root.FullName, "data-root,journal"), new(volumes.FullName, "volumes")], DiskProbe.List(root.FullName));
    }

    [Theory]
    [InlineData(Errno.EROFS, "is read-only")]
    [InlineData(Errno.EIO, "has I/O errors")]
    [InlineData(Errno.ENOSPC, null)]
    [InlineData(Errno.EDQUOT, null)]
    [InlineData(Errno.ENOMEM, null)]
    public void A_shortage_is_no_failed_disk(int errno, string? fault) => Assert.Equal(fault, DiskProbe.Describe(errno));

    public void Dispose() => root.Delete(recursive: true);
}
