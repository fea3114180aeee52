using System.Collections.Immutable;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Images.Build.Mounts;
using Orchestrator.Worker.Images.Build.Remote;

namespace Orchestrator.Worker.Images.Build.Dockerfile;

/// <summary>Finds errors within a single instruction.</summary>
internal static class InstructionChecks
{
    internal static void Check(Instruction instruction, DockerfileProblems problems)
    {
        void Report(string message, string? part = null) => problems.Add(instruction, message, part);
        InstructionFlags.Check(instruction, Report);
        if (instruction.Rest.Length == 0)
        {
            var least = instruction.Keyword is "ADD" or "COPY" ? "two arguments" : "one argument";
            Report($"{instruction.Keyword} requires at least {least}");
            return;
        }
        switch (instruction.Keyword)
        {
            case "ADD" or "COPY":
                CheckCopy(instruction, Report);
                break;
            case "RUN":
                CheckRun(instruction, Report);
                break;
            case "ENV" or "LABEL":
                if (KeyValues.Problem(instruction) is { } problem)
                    Report(problem);
                break;
            case "ARG":
                foreach (var word in InstructionWords.SplitQuoted(instruction.Rest, instruction.Escape).Where(w => w.StartsWith('=')))
                    Report("ARG names can not be blank", word);
                break;
            case "SHELL" when instruction.Exec is null or { Length: 0 }:
                Report("SHELL requires the arguments to be in JSON form: SHELL [\"/bin/sh\", \"-c\"]");
                break;
            case "EXPOSE":
                foreach (var port in InstructionWords.Split(instruction.Rest)
                    .Where(p => !p.Contains('$') && ConfigChanges.Ports(Unquoted(p)) is null))
                    Report($"invalid port: {port} (a number from 1 to 65535 or a range, with /tcp, /udp or /sctp)", port);
                break;
            case "HEALTHCHECK":
                if (ConfigChanges.HealthcheckProblem(instruction) is { } wrong)
                    Report(wrong);
                break;
            case "USER" or "STOPSIGNAL" when InstructionWords.SplitQuoted(instruction.Rest, instruction.Escape).Count != 1:
                Report($"{instruction.Keyword} requires exactly one argument");
                break;
            case "STOPSIGNAL" when !instruction.Rest.Contains('$') && Signals.Parse(Unquoted(instruction.Rest)) is null:
                Report($"invalid signal: {instruction.Rest}", instruction.Rest);
                break;
            default:
                break;
        }

        // The name of such a document becomes the name of a file on the daemon's host.
        foreach (var document in instruction.Documents.Where(d => d.Name.Contains('/') && IsFile(instruction, d)))
            Report($"the here-document {document.Word} becomes a file, so its name must not contain a slash", document.Word);
        CheckWords(instruction, Report);
    }

    private static bool IsFile(Instruction instruction, HereDocument document) =>
        instruction.Keyword is "COPY" or "ADD"
        || (instruction.Rest == document.Word && document.Content.StartsWith("#!", StringComparison.Ordinal));

    private static string Unquoted(string word) => word.Trim('"', '\'');

    /// <summary>Finds open quotes and wrong substitutions, which no value of a variable could correct.</summary>
    private static void CheckWords(Instruction instruction, Action<string, string?> report)
    {
        var words = instruction.Keyword switch
        {
            "ADD" or "COPY" => CopyArguments(instruction),
            "ENV" or "LABEL" or "ARG" or "WORKDIR" or "USER" or "STOPSIGNAL" or "EXPOSE" or "FROM" => [instruction.Rest],
            "VOLUME" => instruction.Exec ?? [instruction.Rest],
            _ => [],
        };
        foreach (var word in words)
        {
            try
            {
                InstructionWords.Expand(word, instruction.Escape, new(_ => "x"));
            }
            catch (FormatException e)
            {
                report(e.Message, word);
            }
        }
    }

    private static void CheckRun(Instruction instruction, Action<string, string?> report)
    {
        foreach (var mount in instruction.FlagValues("mount"))
        {
            try
            {
                if (RunMount.FromOf(mount)?.Contains('$') == true)
                    report("'from' doesn't support variable expansion, define alias stage instead", "from=");
                else if (mount.Length > 0 && !mount.Contains('$'))
                    RunMount.Parse(mount);
            }
            catch (FormatException e)
            {
                report($"RUN --mount={mount}: {e.Message}", "--mount");
            }
        }
        if (instruction.Flag("network") is { } network and not ("" or "default" or "none" or "host"))
            report($"invalid network mode \"{network}\" in RUN --network (default, none or host)", "--network");
        if (instruction.Flag("security") is { } security and not ("" or "sandbox" or "insecure"))
            report($"security \"{security}\" is not valid in RUN --security (sandbox or insecure)", "--security");
        if (instruction.Flag("device") is not null)
            report("RUN --device is not supported: a build step has no devices of the host", "--device");
    }

    private static void CheckCopy(Instruction instruction, Action<string, string?> report)
    {
        var arguments = CopyArguments(instruction);
        if (arguments.Length < 2)
            report($"{instruction.Keyword} requires at least two arguments, but only one was provided. Destination could not be determined",
                null);
        foreach (var url in arguments.SkipLast(1).Where(a => instruction.Keyword == "COPY" && RemoteSource.Parse(a) is not null))
            report($"COPY does not accept a URL ({url}): use ADD", url);
        if (instruction.Flag("chmod") is { Length: > 0 } mode && !mode.Contains('$') && ChmodParser.Parse(mode) is null)
            report($"invalid --chmod={mode}: it should be octal, such as 0755, or symbolic, such as u+x", "--chmod");
        if (instruction.Flag("from")?.Contains('$') == true)
            report("'--from' doesn't support variable expansion, define alias stage instead", "--from");
        if (instruction.Flag("checksum") is { Length: > 0 } && arguments.Length != 2)
            report("checksum can't be specified for multiple sources", "--checksum");
        else if (instruction.Flag("checksum") is { Length: > 0 } && !arguments[0].Contains('$') && RemoteSource.Parse(arguments[0]) is null)
            report("checksum requires HTTP(S) or Git sources", "--checksum");
    }

    internal static ImmutableArray<string> CopyArguments(Instruction instruction) =>
        instruction.Exec ?? [.. InstructionWords.Split(instruction.Rest)];
}
