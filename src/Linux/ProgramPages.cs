using System.Globalization;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Orchestrator.Linux;

/// <summary>
/// The pages of the program's file and its libraries in this process's memory: code and constants. A start and every burst of work use
/// far more of them than an idle process does.
/// </summary>
public static partial class ProgramPages
{
    private const int MADV_DONTNEED = 4;

    /// <summary>
    /// Releases all of them. Pages that are used again come back from the file cache, at the cost of a page fault. Does nothing in a build
    /// that loads its assemblies from its file while it runs: a page whose addresses the loader has just adjusted would be lost.
    /// </summary>
    public static void Release()
    {
        if (RuntimeFeature.IsDynamicCodeSupported)
            return;
        foreach (var (start, end) in Clean(File.ReadLines("/proc/self/smaps"), Environment.ProcessPath ?? ""))
            _ = madvise(start, end - start, MADV_DONTNEED); // if the kernel does not follow the advice, this costs memory and nothing else
    }

    /// <summary>
    /// The mappings of the file and of libraries that are read-only and were never written to. Releasing others would lose
    /// what was written.
    /// </summary>
    /// <param name="smaps">As in proc_pid_smaps(5).</param>
    public static IEnumerable<(nuint Start, nuint End)> Clean(IEnumerable<string> smaps, string program)
    {
        (nuint, nuint)? mapping = null;
        foreach (var line in smaps)
        {
            if (line.Split(' ', 6, StringSplitOptions.RemoveEmptyEntries) is [var range, { Length: 4 } rights, _, _, _, var file])
                mapping = rights is [_, not 'w', _, 'p'] && (file.Trim() == program || IsLibrary(file)) ? Range(range) : null;
            else if (line.StartsWith("Anonymous:", StringComparison.Ordinal) && line.EndsWith(" 0 kB", StringComparison.Ordinal)
                && mapping is { } clean)
                yield return clean;
        }
    }

    private static bool IsLibrary(string file) => Path.GetFileName(file).Split('.').Skip(1).Contains("so", StringComparer.Ordinal);

    private static (nuint, nuint) Range(string range)
    {
        var dash = range.IndexOf('-', StringComparison.Ordinal);
        return (nuint.Parse(range.AsSpan(0, dash), NumberStyles.HexNumber, CultureInfo.InvariantCulture),
            nuint.Parse(range.AsSpan(dash + 1), NumberStyles.HexNumber, CultureInfo.InvariantCulture));
    }

    [LibraryImport("libc")]
    private static partial int madvise(nuint address, nuint length, int advice);
}
