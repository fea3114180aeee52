using System.Collections.Immutable;
using System.Globalization;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Images.Build.Steps;

/// <summary>
/// Checks whether this host can run programs of other CPU architectures. The kernel gives them to an emulator, if one is registered for
/// them.
/// </summary>
internal static class Emulation
{
    private const string Root = "/proc/sys/fs/binfmt_misc";

    /// <summary>The other architectures that each CPU runs natively.</summary>
    private static readonly (string Host, string Other)[] related = [("amd64", "386"), ("arm64", "arm")];

    /// <summary>The platforms whose programs run in any container: this host's, and those with an emulator.</summary>
    internal static IEnumerable<OciPlatform> Runnable() => ElfHeader.Architectures
        .Select(a => new OciPlatform { Os = HostPlatform.Os, Architecture = a })
        .Where(p => p != Platforms.Host && Problem(p, _ => false) is null)
        .Prepend(Platforms.Host);

    /// <summary>The reason why a step cannot run; null: it can.</summary>
    /// <param name="exists">Whether the step's files contain a path.</param>
    internal static string? Problem(OciPlatform platform, Func<string, bool> exists) =>
        related.Contains((HostPlatform.Architecture, platform.Architecture)) ? null : Problem(platform, Registered(), exists);

    /// <inheritdoc cref="Problem(OciPlatform, Func{string, bool})"/>
    internal static string? Problem(OciPlatform platform, ImmutableArray<BinfmtHandler> registered, Func<string, bool> exists)
    {
        var header = ElfHeader.For(platform.Architecture);
        var fitting = registered.Where(h => h.Matches(header)).ToList();
        if (fitting.Exists(h => h.IsOpen || exists(h.Interpreter)))
            return null;
        const string advice = "or let the stage run on this host, with FROM --platform=$BUILDPLATFORM, and compile for $TARGETPLATFORM";
        return fitting is [var closed, ..]
            ? $"RUN needs {platform}, and this host's emulator {closed.Interpreter} is not in the stage's files: register {closed.Name} with the flag F in {Root}, {advice}"
            : $"RUN needs {platform}, which this host cannot run: install an emulator (on Debian and Ubuntu: apt-get install qemu-user-static), {advice}";
    }

    private static ImmutableArray<BinfmtHandler> Registered()
    {
        if (!Directory.Exists(Root))
            return [];
        var found = ImmutableArray.CreateBuilder<BinfmtHandler>();
        foreach (var path in Directory.GetFiles(Root).Where(p => Path.GetFileName(p) is not ("register" or "status")))
        {
            if (BinfmtHandler.Parse(Path.GetFileName(path), File.ReadAllText(path)) is { } handler)
                found.Add(handler);
        }

        return found.ToImmutable();
    }
}

/// <summary>An emulator that the kernel starts for programs with certain first bytes (Documentation/admin-guide/binfmt-misc.rst).</summary>
/// <param name="IsOpen">Flag F: the kernel holds the emulator open, so that containers need not have the file.</param>
internal sealed record BinfmtHandler(string Name, string Interpreter, bool IsOpen)
{
    public int Offset { get; init; }
    public ImmutableArray<byte> Magic { get; init; } = [];

    /// <summary>The bits of <see cref="Magic"/> that count; empty: all.</summary>
    public ImmutableArray<byte> Mask { get; init; } = [];

    /// <summary>Parses the kernel's description of a handler; null: it is disabled, or is for files with a certain ending.</summary>
    internal static BinfmtHandler? Parse(string name, string text)
    {
        var lines = text.Split('\n').Select(l => l.Split(' ', 2)).Where(l => l.Length == 2)
            .ToDictionary(l => l[0], l => l[1], StringComparer.Ordinal);
        return text.StartsWith("enabled\n", StringComparison.Ordinal) && lines.TryGetValue("magic", out var magic)
            ? new(name, lines.GetValueOrDefault("interpreter", ""), lines.GetValueOrDefault("flags:", "").Contains('F'))
            {
                Offset = int.Parse(lines.GetValueOrDefault("offset", "0"), CultureInfo.InvariantCulture),
                Magic = [.. Convert.FromHexString(magic)],
                Mask = [.. Convert.FromHexString(lines.GetValueOrDefault("mask", ""))],
            }
            : null;
    }

    internal bool Matches(ReadOnlySpan<byte> program)
    {
        for (var i = 0; i < Magic.Length; i++)
        {
            var mask = Mask.IsEmpty ? (byte)0xff : Mask[i];
            if (Offset + i >= program.Length || ((program[Offset + i] ^ Magic[i]) & mask) != 0)
                return false;
        }

        return true;
    }
}

/// <summary>The first bytes of an executable for each CPU architecture (elf(5)).</summary>
internal static class ElfHeader
{
    private const int Length = 64;

    private static readonly Dictionary<string, (byte Class, byte Order, ushort Machine)> all = new(StringComparer.Ordinal)
    {
        ["386"] = (1, 1, 3), ["amd64"] = (2, 1, 62), ["arm"] = (1, 1, 40), ["arm64"] = (2, 1, 183), ["loong64"] = (2, 1, 258),
        ["mips"] = (1, 2, 8), ["mipsle"] = (1, 1, 8), ["mips64"] = (2, 2, 8), ["mips64le"] = (2, 1, 8),
        ["ppc64"] = (2, 2, 21), ["ppc64le"] = (2, 1, 21), ["riscv64"] = (2, 1, 243), ["s390x"] = (2, 2, 22),
    };

    internal static IEnumerable<string> Architectures => all.Keys.Order(StringComparer.Ordinal);

    /// <summary>Empty: the architecture is unknown.</summary>
    internal static byte[] For(string architecture)
    {
        if (!all.TryGetValue(architecture, out var own))
            return [];
        byte[] header = [0x7f, (byte)'E', (byte)'L', (byte)'F', own.Class, own.Order, 1, .. new byte[Length - 7]];
        // An executable file, and its CPU, in its own order of bytes.
        (header[own.Order == 1 ? 16 : 17], header[own.Order == 1 ? 18 : 19],
            header[own.Order == 1 ? 19 : 18]) = (2, (byte)own.Machine, (byte)(own.Machine >> 8));
        return header;
    }
}
