using System.Collections.Frozen;
using System.Globalization;

namespace Orchestrator.Runtime.Seccomp;

/// <summary>System call numbers of one architecture by name (Linux's asm/unistd.h, up to 6.17).</summary>
public sealed class SyscallTable
{
    private readonly Lazy<FrozenDictionary<string, int>> numbers;

    private SyscallTable(string file, string name, uint audit, int words)
    {
        (Name, AuditArchitecture, ArgumentWords) = (name, audit, words);
        numbers = new(() => Read(file));
    }

    public static SyscallTable X86Of64Bit { get; } = new("x86_64", "SCMP_ARCH_X86_64", 0xC000003E, words: 2);

    public static SyscallTable X86Of32Bit { get; } = new("i386", "SCMP_ARCH_X86", 0x40000003, words: 1);

    public static SyscallTable ArmOf64Bit { get; } = new("aarch64", "SCMP_ARCH_AARCH64", 0xC00000B7, words: 2);

    public static SyscallTable ArmOf32Bit { get; } = new("arm", "SCMP_ARCH_ARM", 0x40000028, words: 1);

    /// <summary>The architecture's name in profiles.</summary>
    public string Name { get; }

    /// <summary>The AUDIT_ARCH_* value that a filter sees.</summary>
    public uint AuditArchitecture { get; }

    /// <summary>The number of 32-bit words in an argument.</summary>
    public int ArgumentWords { get; }

    public IEnumerable<KeyValuePair<string, int>> All => numbers.Value;

    /// <summary>The call's number; null when this architecture does not have it.</summary>
    public int? Find(string name) => numbers.Value.TryGetValue(name, out var number) ? number : null;

    private static FrozenDictionary<string, int> Read(string file)
    {
        using var stream = typeof(SyscallTable).Assembly.GetManifestResourceStream($"Seccomp/syscalls.{file}.txt")
            ?? throw new InvalidOperationException($"The system call table of {file} is not in the assembly.");
        using var reader = new StreamReader(stream);
        var all = new Dictionary<string, int>();
        while (reader.ReadLine() is { } line)
        {
            var space = line.IndexOf(' ', StringComparison.Ordinal);
            all.Add(line[..space], int.Parse(line.AsSpan(space + 1), CultureInfo.InvariantCulture));
        }
        return all.ToFrozenDictionary();
    }
}
