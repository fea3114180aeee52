using System.Globalization;
using System.Text;
using Orchestrator.Linux;
using Orchestrator.Runtime.Cgroups;

namespace Orchestrator.Worker.Engine.Containers.Memory;

/// <summary>The memory of one process (proc_pid_status(5)).</summary>
/// <param name="Session">The pid of its session's leader.</param>
/// <param name="Bytes">Its anonymous memory, in RAM or in swap.</param>
internal sealed record ProcessMemory(int Pid, string Name, long Session, long Bytes)
{
    /// <summary>The shared memory that it has touched, such as PostgreSQL's buffers. The OOM killer counts it for each process.</summary>
    internal long SharedBytes { get; init; }

    /// <summary>Null when the process has ended.</summary>
    internal static ProcessMemory? Read(int pid) =>
        KernelFile.ReadOrNull(string.Create(CultureInfo.InvariantCulture, $"/proc/{pid}/status")) is { Length: > 0 } status
            ? Parse(pid, status)
            : null;

    internal static ProcessMemory Parse(int pid, string status)
    {
        var lines = Encoding.UTF8.GetBytes(status.Replace('\t', ' '));
        var kibibytes = (CgroupStatParser.Value(lines, "RssAnon:"u8) ?? 0) + (CgroupStatParser.Value(lines, "VmSwap:"u8) ?? 0);
        var name = status["Name:".Length..status.IndexOf('\n', StringComparison.Ordinal)].Trim();
        return new(pid, name, CgroupStatParser.Value(lines, "NSsid:"u8) ?? 0, kibibytes << 10)
        {
            SharedBytes = (CgroupStatParser.Value(lines, "RssShmem:"u8) ?? 0) << 10,
        };
    }
}
