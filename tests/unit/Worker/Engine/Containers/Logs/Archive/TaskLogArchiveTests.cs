using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Runtime;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Engine.Containers.Logs.Archive;

namespace Orchestrator.Tests.Unit.Worker.Engine.Containers.Logs.Archive;

public sealed class TaskLogArchiveTests : IDisposable
{
    private static readonly DateTimeOffset Start = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly string folder = Directory.CreateTempSubdirectory("orch-archive-").FullName;
    private TaskLogArchive archive;

    public TaskLogArchiveTests() => archive = Open();

    private string Root => Path.Combine(folder, "logs");

    public void Dispose() => Directory.Delete(folder, recursive: true);

    [Fact]
    public async Task The_next_daemon_reads_the_logs_of_a_service_as_one_log()
    {
        Add("a", [10, 30, 50]);
        Add("b", [20, 40]);
        Add("c", [60]);
        Add("x", [35], service: "other");
        Add("empty", []);
        archive = Open();

        Assert.Equal(["a 10", "b 20", "a 30", "b 40", "a 50", "c 60"], await ReadAsync(new()));
        Assert.Equal(["b 40", "a 50", "c 60"], await ReadAsync(new() { Tail = 3 }));
        Assert.Equal(["a 30", "b 40"], await ReadAsync(new() { Since = Start.AddSeconds(25), Until = Start.AddSeconds(45) }));
        Assert.Empty(await ReadAsync(new() { Tail = 0 }));
        Assert.Equal(4, archive.List().Count);
    }

    [Fact]
    public async Task A_tail_of_thousands_of_tasks_opens_only_the_last_logs()
    {
        for (var i = 1; i <= 2000; i++)
            Add($"t{i}", [10 * i]);
        Assert.Equal(2000, (await ReadAsync(new())).Count);

        // A folder in the place of a file fails the read that opens it.
        var oldest = archive.Find(new("t1"))!.Path;
        File.Delete(oldest);
        Directory.CreateDirectory(oldest);
        Assert.Equal(["t1999 19990", "t2000 20000"], await ReadAsync(new() { Tail = 2 }));
    }

    [Fact]
    public async Task A_crash_at_any_step_leaves_each_log_once()
    {
        Directory.CreateDirectory(Path.Combine(Root, "web", "a.new"));
        await File.WriteAllTextAsync(Path.Combine(Root, "web", "a.new", "log"), "half", TestContext.Current.CancellationToken);
        Add("a", [10]);
        archive = Open();
        Add("a", [10]); // the container's removal is repeated
        Add("long", [.. Enumerable.Range(20, 20_000)]);
        var shortened = ArchiveFiles.CopyEnd(archive.Find(new("long"))!, 1000, Root);
        archive = Open();

        Assert.Equal(shortened, archive.Find(new("long")));
        Assert.Equal(2, Directory.GetDirectories(Path.Combine(Root, "web")).Length);
        Assert.Single(await ReadAsync(new()), "a 10");
    }

    [Fact]
    public async Task Lines_that_were_given_up_are_reported_for_their_period_only()
    {
        Add("expired", [10]);
        Add("long", [.. Enumerable.Range(1000, 20_000)]);
        archive.Trim(new() { MaxAge = TimeSpan.FromHours(1), MaxBytes = 400_000 }, Start.AddSeconds(21_000), CancellationToken.None);
        archive = Open();

        var lines = await ReadAsync(new());
        var first = 21_000 - lines.Count;
        Assert.InRange(lines.Count, 3000, 8000);
        Assert.Equal(Enumerable.Range(first, lines.Count).Select(i => $"long {i}"), lines);
        var gaps = await GapsAsync(new());
        Assert.Equal([Start.AddSeconds(11), Start.AddSeconds(first)], gaps.Select(gap => gap.To));
        Assert.Contains("task-logs.max-age", gaps[0].Reason, StringComparison.Ordinal);
        Assert.Contains(
            "task-logs.max-size", Assert.Single(await GapsAsync(new() { Since = Start.AddSeconds(12) })).Reason, StringComparison.Ordinal);
        Assert.Empty(await GapsAsync(new() { Since = Start.AddSeconds(first + 1) }));

        archive.Remove(["web"]);
        Assert.Empty(Directory.GetFileSystemEntries(Root));
    }

    [Theory]
    [InlineData(1, false, false, 3, "Failed")]
    [InlineData(1, false, true, 3, "Repeated")]
    [InlineData(1, false, true, 3600, "Failed")]
    [InlineData(143, true, true, 3, "Normal")]
    public void A_container_s_labels_and_state_name_its_task_and_its_ending(
        int code, bool isStopped, bool follows, int seconds, string ending)
    {
        var labels = new Dictionary<string, string>
        {
            [TaskLabels.TaskId] = "t", [TaskLabels.ServiceId] = "s", [TaskLabels.TaskName] = "api.v2.7.t", [TaskLabels.JobIteration] = "9",
        };
        if (follows)
            labels[TaskLabels.EarlierFailures] = "1";
        var container = new StoredContainer
        {
            Id = "c", Name = "c", Created = Start, ImageId = "", Config = new() { Labels = labels }, HostConfig = new(),
        };
        var state = new StoredState
        {
            ExitCode = code, StoppedByUser = isStopped, StartedAt = Start, FinishedAt = Start.AddSeconds(seconds),
        };

        var log = TaskLog.Create(new(folder, "c"), container, state)!;
        Assert.Equal((new ArchivedTask(new("t"), new("s"), 7, 9), ending), (log.Task, log.Ending.ToString()));
        labels[TaskLabels.ServiceId] = "../s";
        Assert.Null(TaskLog.Create(new(folder, "c"), container, state));
    }

    private TaskLogArchive Open() => new(Root, NullLogger.Instance);

    private void Add(string task, int[] seconds, string service = "web")
    {
        var path = Path.Combine(folder, "c-json.log");
        File.WriteAllLines(path, seconds.Select(
            second => $$"""{"log":"{{second}}\n","stream":"stdout","time":"{{Start.AddSeconds(second).UtcDateTime:O}}"}"""));
        File.SetLastWriteTimeUtc(path, Start.AddSeconds(seconds.LastOrDefault()).UtcDateTime);
        archive.Add(
            new(new(new(task), new(service), 1, 0), path, LogFormat.Json) { From = Start.AddSeconds(seconds.FirstOrDefault() - 1) }, Start);
        File.Delete(path);
    }

    private HostArchivedLogs Served() => new(archive, () => [], folder);

    private async Task<IReadOnlyList<LogGap>> GapsAsync(LogQuery query) =>
        (await Served().DescribeAsync(new() { Service = new("web"), Lines = query }, CancellationToken.None)).Gaps;

    private async Task<List<string>> ReadAsync(LogQuery query) => await Served()
        .ReadAsync(new() { Service = new("web"), Lines = query }, CancellationToken.None)
        .Select(line => $"{line.Task.Id} {Encoding.UTF8.GetString(line.Record.Line.Span).TrimEnd()}").ToListAsync();
}
