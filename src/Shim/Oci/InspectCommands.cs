using System.Text;
using Orchestrator.Linux;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Cgroups;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Streams;
using Orchestrator.Shim.Containers;

namespace Orchestrator.Shim.Oci;

/// <summary>The commands that read a container's state, or change what its cgroups enforce.</summary>
internal sealed class InspectCommands(RuntimeArguments call, string root, RuncLogWriter report, TextWriter output)
{
    private static readonly TimeSpan DefaultInterval = TimeSpan.FromSeconds(5);

    private readonly CgroupLayout layout = CgroupLayout.Discover();

    internal int State()
    {
        var (container, _, status) = Open();
        output.WriteLine(SavedJson.ContainerState.WriteText(ContainerState.From(container, status)));
        return 0;
    }

    internal int List()
    {
        if (!Directory.Exists(root) && call.Get("root") is not null)
            throw new RuntimeException($"--root {root}: no such folder");
        var folders = Directory.Exists(root) ? Directory.GetDirectories(root) : [];
        var states = folders.Order(StringComparer.Ordinal).Select(Read).OfType<ContainerState>().ToList();
        if (call.Has("quiet"))
            Write(states.Select(s => s.Id));
        else if (IsJson())
            output.WriteLine(LineJson.IReadOnlyListContainerState.WriteText(states));
        else
            Write(Table([["ID", "PID", "STATUS", "BUNDLE", "CREATED", "OWNER"],
                .. states.Select(s => (string[])[s.Id, $"{s.Pid}", s.Status.ToWireName(), s.Bundle, $"{s.Created:O}", s.Owner!])]));
        return 0;

        ContainerState? Read(string path)
        {
            var folder = new ContainerFolder(root, Path.GetFileName(path));
            return folder.Find() is { } container
                ? ContainerState.From(container, folder.Status(container, ContainerFolder.CgroupOf(layout, container)))
                : null;
        }
    }

    internal int Processes()
    {
        var (_, cgroup, _) = Open();
        var pids = cgroup.Processes();
        if (IsJson())
            output.WriteLine(LineJson.IReadOnlyListInt32.WriteText(pids));
        else
            Write(Table([["PID", "PPID", "COMMAND"], .. pids.Select(Row).OfType<string[]>()]));
        return 0;

        static string[]? Row(int pid) => ProcessStat.Read(pid) is { } stat
            ? [$"{pid}", $"{stat.Parent}", (KernelFile.ReadOrNull($"/proc/{pid}/cmdline") ?? "").Replace('\0', ' ').Trim()] : null;
    }

    internal int Pause()
    {
        var (container, cgroup, status) = Open();
        if (status is not (OciStatus.Running or OciStatus.Created))
            throw new RuntimeException($"container {container.Id} cannot be paused: it is {status.ToWireName()}");
        cgroup.Freeze();
        return 0;
    }

    internal int Resume()
    {
        var (container, cgroup, status) = Open();
        if (status != OciStatus.Paused)
            throw new RuntimeException($"container {container.Id} cannot be resumed: it is {status.ToWireName()}, not paused");
        cgroup.Thaw();
        return 0;
    }

    internal int Update()
    {
        var (container, cgroup, status) = Open();
        if (status == OciStatus.Stopped)
            throw new RuntimeException($"container {container.Id} has stopped: its limits cannot be changed");
        foreach (var warning in cgroup.Update(layout, UpdateFlags.Read(call, ReadFile)))
            report.Warning(warning);
        return 0;
    }

    internal int Events()
    {
        var (container, cgroup, status) = Open();
        if (status == OciStatus.Stopped)
            throw new RuntimeException($"container {container.Id} is not running");
        var interval = Interval(call.Get("interval"));
        using var process = PidFd.Open(container.Pid);
        var kills = cgroup.OomKills();
        do
        {
            output.WriteLine(RuncEventFormatter.Stats(ContainerResources.ReadUsage(container.Id, container.Pid, cgroup, layout)));
            output.Flush();
            if (call.Has("stats"))
                return 0;
            var ended = PidFd.WaitForExit(process, interval);
            if (cgroup.OomKills() > kills)
                output.WriteLine(RuncEventFormatter.OutOfMemory(container.Id));
            kills = cgroup.OomKills();
            if (ended)
                return 0;
        }
        while (true);
    }

    private (SavedContainer Container, Cgroup Cgroup, OciStatus Status) Open()
    {
        var folder = new ContainerFolder(root, call.Container);
        var container = folder.Load();
        var cgroup = ContainerFolder.CgroupOf(layout, container);
        return (container, cgroup, folder.Status(container, cgroup));
    }

    private bool IsJson() => call.Get("format") switch
    {
        null or "" or "table" => false,
        "json" => true,
        var other => throw new RuntimeException($"--format {other}: expected table or json"),
    };

    private static byte[] ReadFile(string path) => path == "-" ? InputFile.Read(new StandardStream(0), "stdin") : InputFile.Read(path);

    internal static TimeSpan Interval(string? text)
    {
        if (text is null)
            return DefaultInterval;
        return GoDuration.Parse(text) is { TotalSeconds: >= 0.001 and < 1e6 } interval
            ? interval
            : throw new RuntimeException($"--interval {text}: expected a duration such as 500ms, 5s or 1m");
    }

    private void Write(IEnumerable<string> lines)
    {
        foreach (var line in lines)
            output.WriteLine(line);
    }

    private static IEnumerable<string> Table(List<string[]> rows)
    {
        var widths = Enumerable.Range(0, rows[0].Length).Select(column => rows.Max(r => r[column].Length) + 3).ToList();
        return rows.Select(
            row => row.Select((cell, i) => cell.PadRight(widths[i])).Aggregate(new StringBuilder(), (line, cell) => line.Append(cell))
                .ToString().TrimEnd());
    }
}
