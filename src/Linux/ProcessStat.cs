using System.Globalization;

namespace Orchestrator.Linux;

/// <summary>Fields of /proc/PID/stat (proc_pid_stat(5)).</summary>
/// <param name="State">R, S, D, Z (ended, not collected), …</param>
/// <param name="Parent">The parent's pid.</param>
/// <param name="StartTime">In clock ticks since boot. Together with the pid it identifies a process until the machine restarts.</param>
/// <param name="WaitStatus">How the process ended, as a status of wait(2); 0 while it runs.</param>
public readonly record struct ProcessStat(char State, int Parent, ulong StartTime, int WaitStatus)
{
    private const int StateField = 3;
    private const int ParentField = 4;
    private const int GroupField = 5;
    private const int ForegroundGroupField = 8;
    private const int StartField = 22;
    private const int StatusField = 52;

    public bool Ended => State is 'Z' or 'X';

    public bool IsStopped => State is 'T' or 't';

    /// <summary>It is in the foreground process group of its terminal.</summary>
    public bool IsInForeground { get; init; }

    /// <summary>The children of all its threads, also the ended ones. The list is complete only while the process is stopped.</summary>
    public static List<int> ListChildren(int pid)
    {
        if (!File.Exists("/proc/thread-self/children")) // CONFIG_PROC_CHILDREN
            return [.. ListAll().Where(other => Read(other)?.Parent == pid)];
        return
        [
            .. ListThreads(pid)
                .SelectMany(thread => ReadText($"/proc/{pid}/task/{thread}/children").Split(' ', StringSplitOptions.RemoveEmptyEntries))
                .Select(child => int.Parse(child, CultureInfo.InvariantCulture)),
        ];
    }

    public static List<int> ListAll() => ListNumbers("/proc");

    /// <summary>None when there is no such process. A thread's id serves as a pid in /proc.</summary>
    public static List<int> ListThreads(int pid) => ListNumbers($"/proc/{pid}/task");

    /// <summary>A file of /proc/PID; empty when there is no such process.</summary>
    /// <exception cref="LinuxException">It cannot be read for another reason, which says nothing about the process.</exception>
    public static string ReadFile(int pid, string name)
    {
        try
        {
            return KernelFile.ReadOrNull($"/proc/{pid}/{name}") ?? "";
        }
        catch (LinuxException ended) when (ended.Errno is Errno.ESRCH or Errno.EINVAL)
        {
            return "";
        }
    }

    /// <summary>Null when there is no such process.</summary>
    public static ProcessStat? Read(int pid) => ReadText($"/proc/{pid}/stat") is { Length: > 0 } text ? Parse(text) : null;

    public static ProcessStat Parse(string text)
    {
        // The name is in brackets, and may contain any character, brackets included.
        var fields = text[(text.LastIndexOf(')') + 2)..].TrimEnd('\n').Split(' ');
        return new ProcessStat(
            fields[0][0],
            int.Parse(fields[ParentField - StateField], CultureInfo.InvariantCulture),
            ulong.Parse(fields[StartField - StateField], CultureInfo.InvariantCulture),
            fields.Length > StatusField - StateField ? int.Parse(fields[StatusField - StateField], CultureInfo.InvariantCulture) : 0)
        {
            IsInForeground = fields[GroupField - StateField] == fields[ForegroundGroupField - StateField],
        };
    }

    private static string ReadText(string path)
    {
        try
        {
            return KernelFile.ReadOrNull(path) ?? "";
        }
        catch (LinuxException)
        {
            return ""; // ESRCH: the process ended during the read
        }
    }

    private static List<int> ListNumbers(string folder)
    {
        try
        {
            return
            [
                .. Directory.EnumerateDirectories(folder).Select(path => Path.GetFileName(path)).Where(name => name.All(char.IsAsciiDigit))
                    .Select(name => int.Parse(name, CultureInfo.InvariantCulture)),
            ];
        }
        catch (IOException)
        {
            return []; // the process has ended
        }
    }
}
