using System.Collections.Immutable;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Images.Build.Dockerfile;

/// <summary>The variables that a Dockerfile has without declaring them, and the ARGs before the first FROM.</summary>
internal static class BuildArguments
{
    private static readonly HashSet<string> proxies = new(StringComparer.Ordinal)
    {
        "HTTP_PROXY", "http_proxy", "HTTPS_PROXY", "https_proxy", "FTP_PROXY", "ftp_proxy", "NO_PROXY", "no_proxy",
        "ALL_PROXY", "all_proxy",
    };

    /// <summary>RUN gets these without an ARG, and they are not part of the cache's keys.</summary>
    internal static bool IsProxy(string name) => proxies.Contains(name);

    /// <summary>The values that FROM can use, and an ARG without a value in a stage.</summary>
    /// <param name="target">The platform to build for.</param>
    /// <param name="build">Counts the text that the variables insert.</param>
    /// <exception cref="FormatException">A substitution is invalid.</exception>
    internal static ImmutableDictionary<string, string?> Globals(
        BuildRequest request, OciPlatform target, IEnumerable<Instruction> declared, BuildVariables build)
    {
        var values = ImmutableDictionary.CreateBuilder<string, string?>(StringComparer.Ordinal);
        foreach (var (side, platform) in ((string, OciPlatform)[])[("BUILD", Platforms.Host), ("TARGET", target)])
        {
            values[side + "PLATFORM"] = platform.ToString();
            values[side + "OS"] = platform.Os;
            values[side + "ARCH"] = platform.Architecture;
            values[side + "VARIANT"] = platform.Variant ?? "";
        }
        values["TARGETSTAGE"] = request.Target ?? "default";
        foreach (var name in values.Keys.Where(request.BuildArgs.ContainsKey).ToList())
            values[name] = request.BuildArgs[name] ?? values[name];
        foreach (var instruction in declared)
        {
            foreach (var (name, value) in Declared(instruction, build.With(n => values.GetValueOrDefault(n))))
                values[name] = request.BuildArgs.GetValueOrDefault(name) ?? value ?? values.GetValueOrDefault(name);
        }
        return values.ToImmutable();
    }

    /// <summary>The names and default values of an ARG.</summary>
    internal static IEnumerable<(string Name, string? Value)> Declared(Instruction instruction, BuildVariables variables)
    {
        foreach (var word in InstructionWords.SplitQuoted(instruction.Rest, instruction.Escape))
        {
            var equals = word.IndexOf('=', StringComparison.Ordinal);
            yield return equals < 0
                ? (word, null)
                : (word[..equals], InstructionWords.Expand(word[(equals + 1)..], instruction.Escape, variables));
        }
    }

    /// <summary>The given build arguments that no ARG of these instructions declares.</summary>
    internal static IEnumerable<string> Unused(BuildRequest request, IEnumerable<Instruction> instructions)
    {
        var declared = instructions.Where(i => i.Keyword == "ARG").SelectMany(i => InstructionWords.SplitQuoted(i.Rest, i.Escape))
            .Select(w => w.Split('=')[0]).ToHashSet(StringComparer.Ordinal);
        return request.BuildArgs.Keys.Where(
            k => !declared.Contains(k) && !IsProxy(k) && k != "SOURCE_DATE_EPOCH" && !k.StartsWith("BUILDKIT_", StringComparison.Ordinal));
    }
}
