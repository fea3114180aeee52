using System.Collections.Immutable;
using System.Text.Json;
using Orchestrator.Runtime.Spec;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Runtime.Seccomp;

/// <summary>A profile in Docker's file format. Its rules apply depending on capabilities, kernel and architecture.</summary>
public sealed record SeccompProfile
{
    public required string DefaultAction { get; init; }
    public uint? DefaultErrnoRet { get; init; }

    /// <summary>The old form of <see cref="ArchMap"/>. A profile may only have one of the two.</summary>
    public ImmutableArray<string> Architectures { get; init => field = value.IsDefault ? [] : value; } = [];

    /// <summary>Flags of seccomp(2), passed on unchanged.</summary>
    public ImmutableArray<string> Flags { get; init => field = value.IsDefault ? [] : value; } = [];

    /// <summary>For SCMP_ACT_NOTIFY, which is not supported.</summary>
    public string? ListenerPath { get; init; }

    public ImmutableArray<SeccompArchitecture> ArchMap { get; init => field = value.IsDefault ? [] : value; } = [];
    public ImmutableArray<SeccompRule> Syscalls { get; init => field = value.IsDefault ? [] : value; } = [];

    private static readonly Lazy<SeccompProfile> Docker = new(LoadDefault);

    /// <summary>Docker's default profile, as published with the engine.</summary>
    public static SeccompProfile Default => Docker.Value;

    /// <summary>Reads a profile file (<c>--security-opt seccomp=…</c>).</summary>
    /// <exception cref="JsonException">The file is not a profile.</exception>
    public static SeccompProfile Parse(ReadOnlySpan<byte> json)
    {
        var profile = SeccompJson.SeccompProfile.Read(json) ?? throw new JsonException(
            "the seccomp profile is null");
        if (!profile.ArchMap.IsEmpty && !profile.Architectures.IsEmpty)
            throw new JsonException("both 'architectures' and 'archMap' are given: use either 'architectures' or 'archMap'");
        if (!string.IsNullOrEmpty(profile.ListenerPath))
            throw new JsonException("'listenerPath' is not supported: remove it, and use another action than SCMP_ACT_NOTIFY");
        foreach (var rule in profile.Syscalls)
            rule.Check();
        return profile;
    }

    /// <summary>The filter for a container with these capabilities on this kernel and platform.</summary>
    public OciSeccomp For(IReadOnlySet<string> capabilities, Version kernel, SeccompPlatform platform) => new()
    {
        DefaultAction = DefaultAction,
        DefaultErrnoRet = DefaultErrnoRet,
        Flags = Flags,
        Architectures = !Architectures.IsEmpty
            ? Architectures
            : [.. ArchMap.Where(a => a.Architecture == platform.Calls.Name)
                .SelectMany(a => (a.SubArchitectures ?? []).Prepend(a.Architecture))],
        Syscalls = [.. Syscalls.Where(rule => rule.Holds(capabilities, kernel, platform.Architecture)).Select(rule => rule.ToOci())],
    };

    private static SeccompProfile LoadDefault()
    {
        using var stream = typeof(SeccompProfile).Assembly.GetManifestResourceStream("Seccomp/default.json")
            ?? throw new InvalidOperationException("The default seccomp profile is not in the assembly.");
        var json = new byte[stream.Length];
        stream.ReadExactly(json);
        return SeccompJson.SeccompProfile.Read(json)!;
    }
}

/// <summary>An entry of a seccomp profile's <c>archMap</c>: an architecture and its sub-architectures.</summary>
public sealed record SeccompArchitecture
{
    public string Architecture { get; init => field = value ?? ""; } = "";
    /// <summary>Null in the file when there are none.</summary>
    public ImmutableArray<string>? SubArchitectures { get; init; }
}

/// <summary>
/// An entry of a seccomp profile's <c>syscalls</c>: the action for some system calls, and the conditions under which it applies.
/// </summary>
public sealed record SeccompRule
{
    public ImmutableArray<string> Names { get; init => field = value.IsDefault ? [] : value; } = [];
    public required string Action { get; init; }
    public uint? ErrnoRet { get; init; }
    public ImmutableArray<OciSyscallArg> Args { get; init => field = value.IsDefault ? [] : value; } = [];
    public SeccompCondition? Includes { get; init; }
    public SeccompCondition? Excludes { get; init; }

    /// <summary>The old form of <see cref="Names"/>, for one call.</summary>
    public string? Name { get; init; }

    public void Check()
    {
        if (!string.IsNullOrEmpty(Name) && !Names.IsEmpty)
            throw new JsonException("both 'name' and 'names' are given in one rule: use either 'name' or 'names'");
        if (string.IsNullOrEmpty(Name) && Names.IsEmpty)
            throw new JsonException("a rule names no system call");
        foreach (var condition in new[] { Includes, Excludes })
        {
            if (condition?.MinKernel is { } kernel && (kernel.Split('.').Length != 2 || !Version.TryParse(kernel, out _)))
                throw new JsonException($"the kernel version '{kernel}' is not MAJOR.MINOR");
        }
    }

    /// <param name="architecture">The GOARCH name of the 64-bit architecture. Its rules may also cover the 32-bit system calls.</param>
    public bool Holds(IReadOnlySet<string> capabilities, Version kernel, string architecture) =>
        Includes?.Included(capabilities, kernel, architecture) != false
        && Excludes?.Excluded(capabilities, kernel, architecture) != true;

    public OciSyscall ToOci() =>
        new() { Names = string.IsNullOrEmpty(Name) ? Names : [Name], Action = Action, ErrnoRet = ErrnoRet, Args = Args };
}

/// <summary>The capabilities, architectures and kernel version by which a seccomp profile includes or excludes a rule.</summary>
public sealed record SeccompCondition
{
    public ImmutableArray<string> Caps { get; init => field = value.IsDefault ? [] : value; } = [];
    public ImmutableArray<string> Arches { get; init => field = value.IsDefault ? [] : value; } = [];
    public string? MinKernel { get; init; }

    /// <summary>Whether all given conditions hold: one of the architectures, all capabilities, and the kernel version.</summary>
    public bool Included(IReadOnlySet<string> capabilities, Version kernel, string architecture) =>
        (Arches.IsEmpty || Arches.Contains(architecture))
        && Caps.All(capabilities.Contains)
        && (MinKernel is null || kernel >= Version.Parse(MinKernel));

    /// <summary>Whether any of the conditions holds.</summary>
    public bool Excluded(IReadOnlySet<string> capabilities, Version kernel, string architecture) =>
        Arches.Contains(architecture)
        || Caps.Any(capabilities.Contains)
        || (MinKernel is not null && kernel >= Version.Parse(MinKernel));
}

/// <remarks>Go ignores letter case in names, and existing profiles rely on it.</remarks>
[JsonTypes(typeof(SeccompProfile), Options = JsonOptions.CamelCase | JsonOptions.IgnoreCase)]
public static partial class SeccompJson;
