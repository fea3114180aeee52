using Orchestrator.Daemon.Usage.History;

namespace Orchestrator.Tests.Unit.Daemon.Usage.History;

public sealed class RecordFilesTests : IDisposable
{
    private static readonly DateTimeOffset Start = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private readonly string folder = Directory.CreateTempSubdirectory("orch-unit-history-").FullName;

    [Fact]
    public void A_record_that_a_crash_has_torn_at_any_byte_costs_only_itself()
    {
        var files = new RecordFiles(folder, 1 << 20);
        files.Append(Start, [1]);
        var path = Directory.GetFiles(folder).Single();
        var first = File.ReadAllBytes(path).Length;
        files.Append(Start.AddMinutes(1), [2, 2, 2, 2]);
        var both = File.ReadAllBytes(path);
        for (var length = first; length < both.Length; length++)
        {
            File.WriteAllBytes(path, both[..length]);
            new RecordFiles(folder, 1 << 20).Append(Start.AddMinutes(2), [3]);
            Assert.Equal([1, 3], Read());
        }
    }

    [Fact]
    public void A_week_is_kept()
    {
        var files = new RecordFiles(folder, 1 << 20);
        for (var hour = 0; hour < 200; hour++)
            files.Append(Start.AddHours(hour), [(byte)hour]);
        Assert.Equal(Enumerable.Range(199 - (7 * 24), (7 * 24) + 1), Read());
    }

    [Fact]
    public void The_files_never_exceed_their_size_and_the_oldest_go_first()
    {
        var files = new RecordFiles(folder, 10_000);
        for (var step = 0; step < 200; step++)
        {
            files.Append(Start.AddMinutes(20 * step), [(byte)step, .. new byte[500]]);
            Assert.InRange(new DirectoryInfo(folder).GetFiles().Sum(file => file.Length), 1, 10_000);
        }

        Assert.Equal(Enumerable.Range(183, 17), Read());
    }

    [Fact]
    public void A_clock_that_jumps_ahead_deletes_nothing()
    {
        var files = new RecordFiles(folder, 1 << 20);
        files.Append(Start, [1]);
        files.Append(Start.AddDays(300), [2]);
        files.Append(Start.AddMinutes(2), [3]);
        Assert.Equal([1, 3, 2], Read());
    }

    public void Dispose() => Directory.Delete(folder, recursive: true);

    private List<int> Read()
    {
        var found = new List<int>();
        new RecordFiles(folder, 0).Read(Start, Start.AddYears(1), (_, record) => found.Add(record[0]), CancellationToken.None);
        return found;
    }
}
