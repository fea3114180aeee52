using System.Buffers;
using System.Globalization;
using System.Text;
using Orchestrator.Linux;
using Orchestrator.Runtime;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shim.Logs;
using Orchestrator.Worker.Engine;
using Orchestrator.Worker.Engine.Containers.Logs;

namespace Orchestrator.Tests.Unit.Shim;

/// <summary>The disk is a folder whose files count against a size.</summary>
public sealed class LogSpaceGuardTests : IDisposable
{
    private const long DiskBytes = 64 << 20;

    private readonly string folder = Directory.CreateTempSubdirectory("orch-log-space").FullName;
    private long otherData = 44 << 20;
    private long minFree = DiskBytes;

    public void Dispose() => Directory.Delete(folder, recursive: true);

    [Theory]
    [InlineData(null, 1)]
    [InlineData(6L << 20, 5)]
    public async Task A_log_that_fills_the_disk_loses_its_oldest_lines_and_a_larger_quiet_one_none(long? maxSize, int maxFiles)
    {
        var (quietTarget, loudTarget) = (Target("quiet"), Target("loud") with { MaxSizeBytes = maxSize, MaxFiles = maxFiles });
        using (var quiet = Open(quietTarget))
        using (var loud = Open(loudTarget))
        {
            Write(quiet, 0, 8000);
            for (var i = 0; i < 30; i++)
            {
                Write(loud, i * 1000, 1000);
                Write(quiet, 8000 + i, 1);
            }
        }

        Assert.InRange(minFree, DiskBytes / 20, DiskBytes / 10);
        Assert.Equal(Enumerable.Range(0, 8030), (await ReadAsync(quietTarget)).Select(Number));
        var lines = await ReadAsync(loudTarget);
        Assert.Contains(lines, line => line.Contains("bytes of this log were removed, because it was filling the disk", StringComparison.Ordinal));
        var numbers = lines.Where(line => !line.StartsWith("orch:", StringComparison.Ordinal)).Select(Number).ToList();
        Assert.Equal(Enumerable.Range(30_000 - numbers.Count, numbers.Count), numbers);
    }

    [Fact]
    public void Twenty_logs_that_write_at_once_do_not_fill_the_disk()
    {
        var logs = Enumerable.Range(0, 20).Select(i => Open(Target($"log{i}"))).ToList();
        for (var round = 0; round < 200; round++)
            logs.ForEach(log => Write(log, 0, 10));
        logs.ForEach(log => log.Dispose());
        Assert.InRange(minFree, 1, DiskBytes / 10);
    }

    [Fact]
    public async Task A_log_whose_own_limit_keeps_it_small_is_not_cut_on_a_full_disk()
    {
        otherData = DiskBytes - (DiskBytes / 12);
        var target = Target("small") with { MaxSizeBytes = 16 << 10, MaxFiles = 3 };
        using (var log = Open(target))
            Write(log, 0, 2000);
        Assert.DoesNotContain(await ReadAsync(target), line => line.StartsWith("orch:", StringComparison.Ordinal));
        Assert.True(File.Exists(target.Path + ".2"));
    }

    private static int Number(string line) => int.Parse(line, CultureInfo.InvariantCulture);

    private static void Write(LogFile log, int first, int count)
    {
        var lines = new ArrayBufferWriter<byte>();
        foreach (var number in Enumerable.Range(first, count))
        {
            var text = Encoding.UTF8.GetBytes(number.ToString(CultureInfo.InvariantCulture).PadLeft(1000));
            LineFormat.Json.Write(lines, text, complete: true, "stdout"u8, DateTimeOffset.UnixEpoch);
            log.Append(lines.WrittenSpan);
            lines.ResetWrittenCount();
        }
    }

    private static async Task<List<string>> ReadAsync(LogTarget target)
    {
        using var watch = new DirectoryWatch();
        return await LogReader.ReadAsync(target.Path, new LogQuery(), watch, Task.CompletedTask, CancellationToken.None)
            .Select(record => Encoding.UTF8.GetString(record.Line.Span)).ToListAsync(TestContext.Current.CancellationToken);
    }

    private LogTarget Target(string name) => new() { Path = Path.Combine(folder, name + ".log") };

    private LogFile Open(LogTarget target) => new(target, error => throw error) { Space = new(target, TimeProvider.System, ReadDisk) };

    private FileSystemUsage ReadDisk()
    {
        var free = DiskBytes - otherData - new DirectoryInfo(folder).GetFiles().Sum(file => file.Length);
        minFree = Math.Min(minFree, free);
        return new(DiskBytes, free, 0, 0, 0);
    }
}
