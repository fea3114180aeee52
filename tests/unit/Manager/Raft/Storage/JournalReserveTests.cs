using System.IO.Compression;
using Orchestrator.Manager.Raft.Storage.Sqlite;

namespace Orchestrator.Tests.Unit.Manager.Raft.Storage;

public sealed class JournalReserveTests : IDisposable
{
    private readonly string folder = Directory.CreateTempSubdirectory("orch-reserve").FullName;

    private string Reserve => Path.Combine(folder, JournalReserve.FileName);

    public void Dispose() => Directory.Delete(folder, recursive: true);

    [Fact]
    public void It_takes_its_space_on_a_file_system_that_compresses_too()
    {
        var reserve = new JournalReserve(folder, TimeProvider.System);
        reserve.Restore();
        using var packed = new MemoryStream();
        using (var brotli = new BrotliStream(packed, CompressionLevel.Fastest, leaveOpen: true))
            brotli.Write(File.ReadAllBytes(Reserve));
        Assert.True(packed.Length >= JournalReserve.Bytes);
        Assert.True(reserve.Spend());
        Assert.False(File.Exists(Reserve));
    }

    [Fact]
    public void A_commit_that_succeeded_is_not_failed_by_a_reserve_that_cannot_be_made()
    {
        Directory.CreateDirectory(Reserve); // what is no file cannot be written: an UnauthorizedAccessException
        var reserve = new JournalReserve(folder, TimeProvider.System);
        reserve.Restore();
        Assert.False(reserve.Spend());
    }
}
