using System.Security.Cryptography;

namespace Orchestrator.Tests.Bench.Volumes;

/// <summary>Files of one length with random content, a thousand in each directory.</summary>
internal sealed record FileSet(string Title, int Files, long FileBytes)
{
    private const int PageBytes = 8192, WriteBytes = 1 << 16;

    internal static FileSet Large(int megabytes) => new($"{megabytes} MB in 2 files", 2, megabytes * 500_000L);

    internal static FileSet Small(int files) => new($"{files} files of 2 kB", files, 2000);

    internal void Create(string data)
    {
        for (var number = 0; number < Files; number++)
        {
            Directory.CreateDirectory(Path.GetDirectoryName(PathOf(data, number))!);
            using var file = File.OpenHandle(PathOf(data, number), FileMode.CreateNew, FileAccess.Write);
            for (var offset = 0L; offset < FileBytes; offset += WriteBytes)
                RandomAccess.Write(file, RandomNumberGenerator.GetBytes((int)Math.Min(WriteBytes, FileBytes - offset)), offset);
        }
    }

    /// <summary>Overwrites one random page of each hundred; a small file is one page.</summary>
    internal void Change(string data)
    {
        var pages = Math.Max(1, FileBytes / PageBytes);
        for (var first = 0L; first + 100 <= Files * pages; first += 100)
        {
            var (number, page) = Math.DivRem(first + RandomNumberGenerator.GetInt32(100), pages);
            using var file = File.OpenHandle(PathOf(data, number), FileMode.Open, FileAccess.Write);
            RandomAccess.Write(file, RandomNumberGenerator.GetBytes((int)Math.Min(PageBytes, FileBytes)), page * PageBytes);
        }
    }

    private static string PathOf(string data, long file) => Path.Combine(data, $"{file / 1000}", $"{file}");
}
