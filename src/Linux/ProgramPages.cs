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
    private const int PROT_READ = 1;

    /// <summary>
    /// Makes the method tables read-only, so that <see cref="Release"/> takes them too: 10 MiB less for an idle daemon with its shim.
    /// </summary>
    /// <remarks>
    /// The native compiler puts the tables of all types that have instances in one run of its writable section, sorted, with arrays last.
    /// Nothing writes them in a program at a fixed address. <c>BudgetTests</c> checks that the run between the two types has no other data.
    /// </remarks>
    public static void ProtectMethodTables()
    {
        var mask = (nuint)Environment.SystemPageSize - 1;
        var (first, last) = (new IdleDetector(0).GetType().TypeHandle.Value, Array.Empty<byte[]>().GetType().TypeHandle.Value);
        var (start, end) = (((nuint)first + mask) & ~mask, (nuint)last & ~mask);
        if (IsInFile(File.ReadLines("/proc/self/maps"), Environment.ProcessPath ?? "", start, end))
            _ = mprotect(start, end - start, PROT_READ); // a refusal costs memory and nothing else
    }

    /// <summary>
    /// Whether the range lies in one mapping of the program's file. A development build has its tables in the runtime's heaps, although it
    /// reports that it has no dynamic code.
    /// </summary>
    /// <param name="maps">As in proc_pid_maps(5).</param>
    public static bool IsInFile(IEnumerable<string> maps, string program, nuint start, nuint end) => start < end && maps.Any(line =>
        line.Split(' ', 6, StringSplitOptions.RemoveEmptyEntries) is [var range, _, _, _, _, var file] && file.Trim() == program
        && Range(range) is var (from, to) && from <= start && end <= to);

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

    [LibraryImport("libc")]
    private static partial int mprotect(nuint address, nuint length, int protection);
}
