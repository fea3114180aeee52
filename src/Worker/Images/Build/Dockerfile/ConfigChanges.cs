using System.Collections.Immutable;
using System.Globalization;
using System.Text.RegularExpressions;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Worker.Images.Build.Dockerfile;

/// <summary>Applies instructions that only change the config.</summary>
internal static partial class ConfigChanges
{
    private static readonly ImmutableArray<string> defaultShell = ["/bin/sh", "-c"];

    /// <summary>Creates a config from a list of instructions (<c>image import --change</c>).</summary>
    /// <exception cref="ImageException">Some instructions are invalid; the message lists all of them.</exception>
    internal static ImageConfig Parse(ImmutableArray<string> changes) => Parse(changes, new());

    /// <summary>Applies a list of instructions to a config (<c>commit --change</c>).</summary>
    /// <exception cref="ImageException">Some instructions are invalid; the message lists all of them.</exception>
    internal static ImageConfig Parse(ImmutableArray<string> changes, ImageConfig config)
    {
        var dockerfile = DockerfileParser.Parse("FROM scratch\n" + string.Join('\n', changes));
        var problems = dockerfile.Problems.Select(p => p.Message).ToList();
        var (hasOwnCmd, all) = (false, new BuildVariables(_ => null));
        foreach (var instruction in dockerfile.Instructions.Skip(1))
        {
            if (instruction.Keyword is "FROM" or "RUN" or "COPY" or "ADD" or "ARG" or "SHELL" or "MAINTAINER")
                problems.Add($"{instruction.Keyword} is not a valid change command");
            else if (problems.Count == 0)
                config = Change(instruction);
            hasOwnCmd |= instruction.Keyword == "CMD";
        }
        return problems.Count == 0 ? config : throw ImageException.Invalid(string.Join('\n', problems));

        ImageConfig Change(Instruction instruction)
        {
            var env = EnvironmentList.ByName(config.Env ?? []);
            try
            {
                return Apply(config, instruction, all.With(name => env.GetValueOrDefault(name)), hasOwnCmd);
            }
            catch (FormatException e)
            {
                throw ImageException.Invalid($"{instruction.Text}: {e.Message}", e);
            }
        }
    }

    internal static ImmutableArray<string> ShellOf(ImageConfig config) => config.Shell is { Length: > 0 } shell ? shell : defaultShell;

    /// <summary>The command that a shell or exec form runs.</summary>
    internal static ImmutableArray<string> Command(ImageConfig config, Instruction instruction) =>
        instruction.Exec ?? [.. ShellOf(config), instruction.Rest];

    /// <summary>The config after one instruction.</summary>
    /// <param name="hasOwnCmd">The config's command is not inherited from a base image.</param>
    /// <exception cref="FormatException">A substitution is invalid.</exception>
    internal static ImageConfig Apply(ImageConfig config, Instruction instruction, BuildVariables variables, bool hasOwnCmd = false)
    {
        var escape = instruction.Escape;
        string One() => InstructionWords.Expand(instruction.Rest, escape, variables);
        return instruction.Keyword switch
        {
            "ENV" => config with { Env = SetEnv(config.Env ?? [], KeyValues.Read(instruction, variables)) },
            "LABEL" => config with { Labels = (config.Labels ?? Empty<string>()).SetItems(KeyValues.Read(instruction, variables)) },
            "WORKDIR" => config with { WorkingDir = Join(config.WorkingDir, One()) },
            "USER" => config with { User = One() },
            "STOPSIGNAL" => config with { StopSignal = One() },
            "SHELL" => config with { Shell = instruction.Exec },
            "CMD" => config with { Cmd = Command(config, instruction) },
            // A new entry point makes the inherited arguments meaningless.
            "ENTRYPOINT" => config with { Entrypoint = Command(config, instruction), Cmd = hasOwnCmd ? config.Cmd : null },
            "EXPOSE" =>
                config with { ExposedPorts = (config.ExposedPorts ?? Empty<EmptyJsonObject>()).SetItems(Exposed(instruction, variables)) },
            "VOLUME" => config with { Volumes = (config.Volumes ?? Empty<EmptyJsonObject>()).SetItems(Volumes(instruction, variables)) },
            "HEALTHCHECK" => config with { Healthcheck = Healthcheck(instruction) },
            "ONBUILD" =>
                config with
                {
                    OnBuild = (config.OnBuild ?? []).Add(instruction.Rest + string.Concat(instruction.Documents.Select(d => d.ForShell))),
                },
            _ => config,
        };
    }

    /// <summary>
    /// The instruction as the classic builder writes it into the history. Other spellings of the same change give the same image.
    /// </summary>
    internal static string Canonical(Instruction instruction, BuildVariables variables) => instruction.Keyword switch
    {
        "LABEL" => $"LABEL {string.Join(' ', KeyValues.Read(instruction, variables).Select(pair => $"{pair.Key}={pair.Value}"))}",
        "EXPOSE" => "EXPOSE " + string.Join(
            ' ',
            InstructionWords.Split(InstructionWords.Expand(instruction.Rest, instruction.Escape, variables)).Order(StringComparer.Ordinal)),
        _ => instruction.Text,
    };

    /// <summary>The range of ports of one EXPOSE argument; null if the argument is invalid.</summary>
    internal static (string Protocol, int First, int Last)? Ports(string argument)
    {
        // Docker passes over an address and a port of the host.
        if (PortForm().Match(argument[(argument.LastIndexOf(':') + 1)..]) is not { Success: true } match)
            return null;
        var first = int.Parse(match.Groups["first"].Value, CultureInfo.InvariantCulture);
        var last = match.Groups["last"].Success ? int.Parse(match.Groups["last"].Value, CultureInfo.InvariantCulture) : first;
        var protocol = match.Groups["protocol"].Success ? match.Groups["protocol"].Value.ToLowerInvariant() : "tcp";
        return first is < 1 or > 65535 || last < first || last > 65535 ? null : (protocol, first, last);
    }

    internal static string? HealthcheckProblem(Instruction instruction)
    {
        if (instruction.Flags.FirstOrDefault(
            f => f.Key == "retries" ? !int.TryParse(f.Value, out var n) || n < 0 : Nanoseconds(f.Value) is null) is { Key: not null } wrong)
            return $"invalid HEALTHCHECK --{wrong.Key}={wrong.Value}";
        var word = InstructionWords.Split(instruction.Rest)[0].ToUpperInvariant();
        if (word is not ("NONE" or "CMD"))
            return $"unknown type \"{word}\" in HEALTHCHECK (try CMD or NONE)";
        return word == "CMD" && instruction.Rest.Length == 3 ? "missing command after HEALTHCHECK CMD" : null;
    }

    private static ImageHealthcheck Healthcheck(Instruction instruction)
    {
        if (InstructionWords.Split(instruction.Rest)[0].Equals("NONE", StringComparison.OrdinalIgnoreCase))
            return new() { Test = ["NONE"] };
        var command = instruction.Rest[3..].Trim();
        var exec = DockerfileParser.Array(command);
        long? Time(string flag) => instruction.Flag(flag) is { } value ? Nanoseconds(value) : null;
        return new()
        {
            Test = exec is { } words ? ["CMD", .. words] : ["CMD-SHELL", command],
            Interval = Time("interval"),
            Timeout = Time("timeout"),
            StartPeriod = Time("start-period"),
            StartInterval = Time("start-interval"),
            Retries = instruction.Flag("retries") is { } retries ? int.Parse(retries, CultureInfo.InvariantCulture) : null,
        };
    }

    /// <summary>A variable that exists keeps its place.</summary>
    private static ImmutableArray<string> SetEnv(ImmutableArray<string> env, IEnumerable<KeyValuePair<string, string>> pairs)
    {
        var (entries, indexes) = (env.ToBuilder(), new Dictionary<string, int>(StringComparer.Ordinal));
        for (var i = 0; i < env.Length; i++)
        {
            if (env[i].IndexOf('=', StringComparison.Ordinal) is >= 0 and var equals)
                indexes.TryAdd(env[i][..equals], i);
        }

        foreach (var (name, value) in pairs)
        {
            if (indexes.TryAdd(name, entries.Count))
                entries.Add("");
            entries[indexes[name]] = $"{name}={value}";
        }

        return entries.ToImmutable();
    }

    /// <summary>An absolute, clean path; relative ones are below <paramref name="from"/>.</summary>
    internal static string Join(string? from, string path)
    {
        var parts = new List<string>();
        foreach (var part in (path.StartsWith('/') ? path : $"{from}/{path}").Split('/', StringSplitOptions.RemoveEmptyEntries))
        {
            if (part == "..")
                parts.RemoveRange(Math.Max(0, parts.Count - 1), Math.Min(1, parts.Count));
            else if (part != ".")
                parts.Add(part);
        }
        return "/" + string.Join('/', parts);
    }

    /// <summary>Each port once, however many ranges contain it.</summary>
    private static IEnumerable<KeyValuePair<string, EmptyJsonObject>> Exposed(Instruction instruction, BuildVariables variables)
    {
        var ranges = InstructionWords.Split(InstructionWords.Expand(instruction.Rest, instruction.Escape, variables))
            .Select(p => Ports(p) ?? throw new FormatException($"invalid port: {p}"));
        foreach (var protocol in ranges.GroupBy(range => range.Protocol, StringComparer.Ordinal))
        {
            var port = 0;
            foreach (var (_, first, last) in protocol.OrderBy(range => range.First))
            {
                for (port = Math.Max(port, first); port <= last; port++)
                    yield return KeyValuePair.Create($"{port}/{protocol.Key}", EmptyJsonObject.Value);
            }
        }
    }

    private static IEnumerable<KeyValuePair<string, EmptyJsonObject>> Volumes(Instruction instruction, BuildVariables variables) =>
        (instruction.Exec ?? [.. InstructionWords.SplitQuoted(instruction.Rest, instruction.Escape)])
            .Select(v => InstructionWords.Expand(v, instruction.Escape, variables))
        .Select(path => KeyValuePair.Create(
            path.Trim().Length > 0 ? path : throw new FormatException("VOLUME specified can not be an empty string"),
            EmptyJsonObject.Value));

    private static ImmutableSortedDictionary<string, T> Empty<T>() => ImmutableSortedDictionary.Create<string, T>(StringComparer.Ordinal);

    private static long? Nanoseconds(string text)
    {
        const long MaxTicks = long.MaxValue / TimeSpan.NanosecondsPerTick;
        return GoDuration.Parse(text) is { Ticks: <= MaxTicks } time ? time.Ticks * TimeSpan.NanosecondsPerTick : null;
    }

    [GeneratedRegex(@"\A(?<first>[0-9]{1,5})(?:-(?<last>[0-9]{1,5}))?(?:/(?<protocol>tcp|udp|sctp))?\z",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex PortForm();
}
