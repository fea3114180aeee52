using System.Collections.Immutable;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Images.Build.Dockerfile;

/// <summary>
/// Lints a Dockerfile: finds common mistakes that do not stop a build, under the names that BuildKit gives them
/// (docs/reference/build-checks), so that <c># check=skip=NAME</c> works alike.
/// </summary>
internal static class DockerfileLinter
{
    private static readonly string[] secretWords = ["apikey", "auth", "credential", "credentials", "key", "password", "pword", "passwd",
        "secret", "token"];

    private static readonly string[] harmlessWords = ["public", "file", "version"];

    internal static ImmutableArray<DockerfileProblem> Check(ImmutableArray<Instruction> instructions, string[] lines, string[] skipped)
    {
        var found = new DockerfileProblems(lines);
        void Report(Instruction at, string rule, string message, string? part = null)
        {
            var skips = skipped.Concat(Directives.ListSkippedAbove(lines, at.Line));
            if (!skips.Intersect([rule, "all"], StringComparer.OrdinalIgnoreCase).Any())
                found.Add(at, $"{rule}: {message}", part);
        }

        var (globals, stages) = StageSplitter.Divide(instructions);
        var declared = BuildArguments.Globals(new() { Context = Stream.Null }, Platforms.Host, [], new(_ => null)).Keys
            .Concat(globals.SelectMany(g => InstructionWords.SplitQuoted(g.Rest, g.Escape)).Select(w => w.Split('=')[0]))
            .ToHashSet(StringComparer.Ordinal);
        Casing(instructions, lines, Report);
        foreach (var stage in stages.TakeWhile(_ => !found.IsFull))
        {
            Names(stage, stages, Report);
            Base(stage, declared, Report);
            if (stage.Steps.FirstOrDefault(s => s.Keyword == "WORKDIR") is { Rest: [not ('/' or '$' or '"' or '\''), ..] } relative
                && StagePlan.Earlier(stages, stage, InstructionWords.Split(stage.From.Rest)[0]) is null)
            {
                Report(relative, "WorkdirRelativePath",
                    $"Relative workdir \"{relative.Rest}\" can have unexpected results if the base image changes", relative.Rest);
            }

            foreach (var step in stage.Steps)
                Step(step, Report);
            foreach (var again in stage.Steps.Where(s => s.Keyword is "CMD" or "ENTRYPOINT" or "HEALTHCHECK").GroupBy(s => s.Keyword)
                .SelectMany(g => g.SkipLast(1)))
                Report(again, "MultipleInstructionsDisallowed",
                    $"Multiple {again.Keyword} instructions should not be used in the same stage because only the last one will be used");
        }
        return found.InOrder;
    }

    private static void Casing(
        ImmutableArray<Instruction> instructions, string[] lines, Action<Instruction, string, string, string?> report)
    {
        static string Word(Instruction i, string[] lines) => InstructionWords.Split(lines[i.Line - 1]) is [var word, ..]
            && word.Equals(i.Keyword, StringComparison.OrdinalIgnoreCase) ? word : i.Keyword;
        var words = instructions.Select(i => (Instruction: i, Word: Word(i, lines))).ToList();
        var lower = words.Count(w => !w.Word.Any(char.IsUpper)) > words.Count / 2;
        foreach (var (instruction, word) in words.Where(w => w.Word != (lower ? w.Word.ToLowerInvariant() : w.Word.ToUpperInvariant())))
            report(instruction, "ConsistentInstructionCasing",
                $"Command '{word}' should match the case of the command majority ({(lower ? "lowercase" : "uppercase")})", null);
        foreach (var (from, word) in words.Where(w => w.Word is "FROM" or "from"))
        {
            if (InstructionWords.Split(from.Rest) is [_, var named, _] && named != (word == "FROM" ? "AS" : "as"))
                report(from, "FromAsCasing", $"'{named}' and '{word}' keywords' casing do not match", null);
        }
    }

    private static void Names(Stage stage, ImmutableArray<Stage> stages, Action<Instruction, string, string, string?> report)
    {
        if (stage.Name is not { } name)
            return;
        var written = InstructionWords.Split(stage.From.Rest)[2];
        if (written != name)
            report(stage.From, "StageNameCasing", $"Stage name '{written}' should be lowercase", written);
        if (name is "scratch" or "context")
            report(stage.From, "ReservedStageName", $"Stage name should not use the same name as reserved stage \"{name}\"", written);
        if (StagePlan.Earlier(stages, stage, name) is not null)
            report(stage.From, "DuplicateStageName", $"Duplicate stage name \"{name}\", stage names should be unique", written);
    }

    private static void Base(Stage stage, HashSet<string> declared, Action<Instruction, string, string, string?> report)
    {
        var image = InstructionWords.Split(stage.From.Rest)[0];
        var unknown = new List<string>();
        try
        {
            InstructionWords.Expand(image, stage.From.Escape, new(name =>
            {
                if (!declared.Contains(name))
                    unknown.Add(name);
                return "x";
            }));
        }
        catch (FormatException)
        {
            return; // a quote or brace is closed only in a later word: the build refuses that if it needs the stage
        }

        foreach (var name in unknown.Distinct(StringComparer.Ordinal).Take(DockerfileProblems.MaxProblems))
            report(stage.From, "UndefinedArgInFrom", $"FROM argument '{name}' is not declared{DockerfileSuggestions.Suggest(name, declared)}", image);
        if (stage.From.Flag("platform") is "$TARGETPLATFORM" or "${TARGETPLATFORM}")
            report(stage.From, "RedundantTargetPlatform",
                "Setting platform to predefined $TARGETPLATFORM in FROM is redundant as this is the default behavior", "--platform");
    }

    private static void Step(Instruction step, Action<Instruction, string, string, string?> report)
    {
        switch (step.Keyword)
        {
            case "CMD" or "ENTRYPOINT" when step.Exec is null:
                report(step, "JSONArgsRecommended",
                    $"JSON arguments recommended for {step.Keyword} to prevent unintended behavior related to OS signals", null);
                break;
            case "EXPOSE":
                foreach (var port in InstructionWords.Split(step.Rest).Where(p => !p.Contains('$')))
                {
                    if (port.Contains(':'))
                        report(step, "ExposeInvalidFormat",
                            $"EXPOSE instruction should not define an IP address or host-port mapping, found '{port}'", port);
                    else if (port.Any(char.IsUpper))
                        report(step, "ExposeProtoCasing", $"Defined protocol '{port}' in EXPOSE instruction should be lowercase", port);
                }
                break;
            case "MAINTAINER":
                report(step, "MaintainerDeprecated", "Maintainer instruction is deprecated in favor of using label", null);
                break;
            case "ENV" or "LABEL" when !InstructionWords.SplitQuoted(step.Rest, step.Escape)[0].Contains('='):
                report(step, "LegacyKeyValueFormat",
                    $"\"{step.Keyword} key=value\" should be used instead of legacy \"{step.Keyword} key value\" format", null);
                break;
            default:
                break;
        }
        foreach (var word in step.Keyword is "ENV" or "ARG" ? InstructionWords.SplitQuoted(step.Rest, step.Escape) : [])
        {
            var name = word.Split('=')[0];
            var parts = name.ToLowerInvariant().Split('_');
            if (parts.Intersect(secretWords).Any() && !parts.Intersect(harmlessWords).Any())
                report(step, "SecretsUsedInArgOrEnv",
                    $"Do not use ARG or ENV instructions for sensitive data ({step.Keyword} \"{name}\"): use RUN --mount=type=secret",
                    name);
            if (step.Keyword == "ENV" && !word.Contains('='))
                break;
        }
    }
}
