using Orchestrator.Shim;

namespace Orchestrator.Tests.Unit.Shim;

public sealed class SizeLimitedLogTests : IDisposable
{
    private readonly string folder = Directory.CreateTempSubdirectory("orch-log").FullName;

    public void Dispose() => Directory.Delete(folder, recursive: true);

    [Fact]
    public void A_full_log_is_emptied_and_its_last_part_kept()
    {
        var path = Path.Combine(folder, "shim.log");
        File.WriteAllText(path, "of an earlier shim\n");
        using var file = new StreamWriter(
            new FileStream(path, new FileStreamOptions { Mode = FileMode.Append, Access = FileAccess.Write, Share = FileShare.ReadWrite }))
        {
            AutoFlush = true,
        };
        using var log = new SizeLimitedLog(file, path, maxBytes: 30);
        log.Write("one\n");
        Assert.False(File.Exists($"{path}.1"));
        log.Write("fills it\n");
        Assert.Equal("of an earlier shim\none\nfills it\n", File.ReadAllText($"{path}.1"));
        Assert.Equal(0, new FileInfo(path).Length);
    }

    [Fact]
    public void A_log_that_is_no_file_is_only_written_to()
    {
        var text = new StringWriter();
        using var log = new SizeLimitedLog(text, Path.Combine(folder, "none"), maxBytes: 3);
        log.Write("more than that\n");
        Assert.Equal("more than that\n", text.ToString());
        Assert.Empty(Directory.GetFiles(folder));
    }
}
