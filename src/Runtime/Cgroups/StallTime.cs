using System.Buffers.Text;
using Orchestrator.Linux;

namespace Orchestrator.Runtime.Cgroups;

/// <summary>Reads the time for which processes have waited for memory or a CPU so far.</summary>
public static class StallTime
{
    /// <summary>The assumed wait for a page that has to be read from the disk.</summary>
    private const int MicrosecondsPerFault = 500;

    /// <summary>Reads the line <c>some avg10=0.00 avg60=0.00 avg300=0.00 total=17599</c> (psi.rst). Null without PSI.</summary>
    public static TimeSpan? ReadPressure(string file)
    {
        try
        {
            var text = KernelFile.ReadStart(file, stackalloc byte[128]);
            var start = text.IndexOf("total="u8);
            return start >= 0 && Utf8Parser.TryParse(text[(start + "total=".Length)..], out long total, out _)
                ? TimeSpan.FromMicroseconds(total)
                : null;
        }
        catch (LinuxException disabled) when (disabled.Errno == Errno.EOPNOTSUPP)
        {
            return null; // the kernel has PSI, and was booted without it
        }
    }

    /// <summary>Estimates the wait for memory on a kernel without PSI.</summary>
    public static TimeSpan FromMajorFaults(long? majorFaults) => TimeSpan.FromMicroseconds((majorFaults ?? 0) * MicrosecondsPerFault);
}
