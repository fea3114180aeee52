using System.Collections.Immutable;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Worker.Images.Content;

/// <summary>Reads platforms as containerd does (github.com/containerd/platforms), and with the same errors.</summary>
internal static class Platforms
{
    /// <summary>Architectures as Go names them. A word alone is an architecture only if it is one of these or an alias.</summary>
    private static readonly string[] architectures =
        ["386", "amd64", "arm", "arm64", "loong64", "mips", "mips64", "mips64le", "mipsle", "ppc64", "ppc64le", "riscv64", "s390x", "wasm"];

    /// <summary>The platform of this host.</summary>
    internal static OciPlatform Host { get; } = new() { Os = HostPlatform.Os, Architecture = HostPlatform.Architecture };

    /// <summary>Reads <c>OS/ARCHITECTURE[/VARIANT]</c>, or one of the first two alone. The other is then this host's.</summary>
    /// <exception cref="FormatException">The text is no platform.</exception>
    internal static OciPlatform Parse(string text)
    {
        var parts = text.Split('/');
        if (parts.FirstOrDefault(p => p.Length == 0 || !p.All(c => char.IsAsciiLetterOrDigit(c) || c is '_' or '-')) is { } wrong)
            throw new FormatException(
                $"\"{wrong}\" is an invalid component of \"{text}\": platform specifier component must match \"^[A-Za-z0-9_-]+$\": invalid argument");
        parts = Array.ConvertAll(parts, p => p.ToLowerInvariant());
        return parts switch
        {
            [HostPlatform.Os] => Host,
            [var only] when Named(only, null) is var platform && architectures.Contains(platform.Architecture) => platform,
            [_] => throw new FormatException($"\"{text}\": unknown operating system or architecture: invalid argument"),
            [var os, var architecture] => Named(architecture, null) with { Os = os },
            [var os, var architecture, var variant] => Named(architecture, variant) with { Os = os },
            _ => throw new FormatException($"\"{text}\": cannot parse platform specifier: invalid argument"),
        };
    }

    /// <summary>Reads a platform for which this host can build images.</summary>
    /// <exception cref="FormatException">The text is no platform, or one of another operating system.</exception>
    internal static OciPlatform ParseLinux(string text) => Parse(text) is { Os: HostPlatform.Os } platform
        ? platform
        : throw new FormatException($"{text}: this host builds images for {HostPlatform.Os} only");

    /// <summary>Reads the platforms to build for, each once.</summary>
    /// <param name="problems">Receives what is wrong.</param>
    internal static ImmutableArray<OciPlatform> ParseAll(IEnumerable<string> texts, ICollection<Problem> problems)
    {
        var found = ImmutableArray.CreateBuilder<OciPlatform>();
        foreach (var text in texts)
        {
            try
            {
                found.Add(ParseLinux(text));
            }
            catch (FormatException e)
            {
                problems.Add(new("platform", e.Message));
            }
        }

        return [.. found.Distinct()];
    }

    /// <summary>Some tools write the kernel's name of an architecture into their images.</summary>
    internal static string GoName(string architecture) => Named(architecture, null).Architecture;

    /// <summary>One name for each platform: the variant that every CPU of an architecture has is left out, except for arm.</summary>
    private static OciPlatform Named(string architecture, string? variant)
    {
        (architecture, variant) = (architecture, variant) switch
        {
            ("i386", _) => ("386", null),
            ("x86_64" or "x86-64" or "amd64", _) => ("amd64", variant is "v1" ? null : variant),
            ("aarch64" or "arm64", _) => ("arm64", variant is "8" or "v8" ? null : variant),
            ("armhf", _) => ("arm", "v7"),
            ("armel", _) => ("arm", "v6"),
            ("arm", null or "7") => ("arm", "v7"),
            ("arm", "5" or "6" or "8") => ("arm", "v" + variant),
            _ => (architecture, variant),
        };
        return new() { Os = HostPlatform.Os, Architecture = architecture, Variant = variant };
    }
}
