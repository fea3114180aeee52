using System.Buffers;
using System.Collections.Immutable;
using System.Text;
using System.Text.Json;

namespace Orchestrator.Worker.Images.Build.Dockerfile;

/// <summary>Parses a Dockerfile into instructions and finds every error that the text alone shows.</summary>
internal sealed class DockerfileParser
{
    /// <summary>Each step of a build writes the whole history of the image again.</summary>
    internal const int MaxInstructions = 10_000;

    /// <summary>The limit for the here-documents of one instruction.</summary>
    internal const int MaxDocuments = 1000;

    /// <summary>BuildKit's build argument with a value like that of the directive <c>check</c>.</summary>
    internal const string CheckArgument = "BUILDKIT_DOCKERFILE_CHECK";

    private const string ChecksOnlyWarn =
        $"the checks only warn, despite error=true. To fail the build, set the build argument {CheckArgument}=error=true";

    private static readonly ImmutableArray<string> keywords =
    [
        "ADD", "ARG", "CMD", "COPY", "ENTRYPOINT", "ENV", "EXPOSE", "FROM", "HEALTHCHECK", "LABEL", "MAINTAINER", "ONBUILD",
        "RUN", "SHELL", "STOPSIGNAL",
        "USER", "VOLUME", "WORKDIR",
    ];

    private static readonly SearchValues<char> otherLineEnds = SearchValues.Create("\r\u0085\u2028\u2029");

    private readonly string[] lines;
    private readonly char escape;
    private readonly DockerfileProblems problems;

    private DockerfileParser(string[] lines, char escape, DockerfileProblems problems) =>
        (this.lines, this.escape, this.problems) = (lines, escape, problems);

    /// <param name="check">The value of <see cref="CheckArgument"/>.</param>
    /// <remarks>
    /// Only that value can make errors of the checks' findings. The file's own <c>error=true</c> was written for BuildKit, whose checks
    /// differ, so it could fail a build that BuildKit accepts.
    /// </remarks>
    internal static ParsedDockerfile Parse(string text, string? check = null)
    {
        var all = Lines(text);
        var found = new DockerfileProblems(all);
        var directives = Directives.Read(all, found);
        var instructions = new DockerfileParser(all, directives.Escape, found).Instructions().ToImmutableArray();
        StageSplitter.Check(instructions, found);
        if (!found.IsEmpty)
            return new(instructions, found.InOrder, []);
        var asked = Directives.ParseCheck(check ?? "");
        var findings = DockerfileLinter.Check(instructions, all, [.. directives.SkippedChecks, .. asked.SkippedChecks]);
        if (asked.AsksForErrors)
            return new(instructions, findings, []);
        var hasUnheededRequest = directives.AsksForErrors && !findings.IsEmpty && check is null;
        return new(instructions, [], hasUnheededRequest ? findings.Add(new(1, 1, ChecksOnlyWarn)) : findings);
    }

    /// <summary>Parses the instructions that a base image brings with ONBUILD.</summary>
    /// <param name="line">The line of the FROM, for error messages.</param>
    /// <exception cref="FormatException">A trigger is not a valid instruction.</exception>
    internal static ImmutableArray<Instruction> ParseTriggers(IEnumerable<string> triggers, int line)
    {
        var instructions = ImmutableArray.CreateBuilder<Instruction>();
        foreach (var trigger in triggers)
        {
            var all = Lines(trigger);
            var found = new DockerfileProblems(all);
            instructions.AddRange(
                new DockerfileParser(all, '\\', found).Instructions().Select(i => i with { Line = line, LastLine = line }));
            if (instructions.Count > MaxInstructions)
                throw new FormatException($"the base image has more than {MaxInstructions} ONBUILD instructions");
            if (!found.IsEmpty)
                throw new FormatException($"the base image's ONBUILD {trigger}: {string.Join("; ", found.InOrder.Select(p => p.Message))}");
        }
        return instructions.ToImmutable();
    }

    /// <summary>The strings of a JSON array; null for anything else, which is the shell form, as with Docker.</summary>
    internal static ImmutableArray<string>? Array(string rest)
    {
        if (!rest.StartsWith('['))
            return null;
        try
        {
            return BuildJson.StringArray.Read(rest) is { } strings
                && System.Array.TrueForAll(strings, s => s is not null) ? [.. strings] : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>A CR ends a line only in a file without LF between its lines. In other files it may be part of a command.</summary>
    private static string[] Lines(string text)
    {
        var all = text.TrimStart('\ufeff').Replace("\r\n", "\n", StringComparison.Ordinal);
        return all.AsSpan().TrimEnd().Contains('\n') ? all.Split('\n') : all.Split('\r', '\n');
    }

    /// <summary>Refuses a line in which another kind of line end hides an instruction.</summary>
    private void CheckLineEnds(int index)
    {
        var line = lines[index].AsSpan().Trim();
        if (!line.ContainsAny(otherLineEnds))
            return;
        foreach (var range in line.SplitAny(otherLineEnds))
        {
            var part = line[range].TrimStart();
            if (range.Start.Value > 0 && part.IndexOfAny(' ', '\t') is > 0 and var end
                && part[..end].ToString().ToUpperInvariant() is var word && keywords.Contains(word))
            {
                var character = line[range.Start.Value - 1];
                problems.Add(
                    index + 1,
                    $"the line end {(character == '\r' ? "CR" : $"U+{(int)character:X4}")} stands before {word}: save the file with LF or CRLF after every line",
                    line[(range.Start.Value - 1)..range.End].ToString());
                return;
            }
        }
    }

    /// <summary>Joins continued lines; comments and empty lines inside a continuation are left out.</summary>
    private IEnumerable<Instruction> Instructions()
    {
        var (start, text, count) = (0, new StringBuilder(), 0);
        for (var i = 0; i < lines.Length && !problems.IsFull; i++)
        {
            CheckLineEnds(i);
            var trimmed = lines[i].Trim();
            if (trimmed.StartsWith('#') || trimmed.Length == 0)
                continue;
            if (text.Length == 0)
                start = i + 1;
            var body = (text.Length == 0 ? lines[i].TrimStart() : lines[i]).TrimEnd();
            if (Continues(body))
            {
                text.Append(body, 0, body.Length - 1);
                // A line with only the escape character still begins the instruction.
                if (text.Length == 0)
                    text.Append(' ');
                continue;
            }
            if (++count > MaxInstructions)
            {
                problems.Add(start, $"the Dockerfile has more than {MaxInstructions} instructions");
                yield break;
            }

            text.Append(body);
            if (Read(start, text.ToString().Trim(), ref i) is { } instruction)
                yield return instruction;
            text.Clear();
        }
        var last = lines.Length;
        if (text.Length > 0 && Read(start, text.ToString().Trim(), ref last) is { } open)
            yield return open;
    }

    /// <summary>An escaped escape character does not continue the line.</summary>
    private bool Continues(string body) => body.EndsWith(escape) && !(body.Length > 1 && body[^2] == escape);

    /// <param name="index">The index of the instruction's last line. Moves on to the end of its here-documents.</param>
    private Instruction? Read(int line, string text, ref int index)
    {
        if (Parse(line, index + 1, text) is not { } instruction)
            return null;
        var shown = instruction.Keyword == "ONBUILD" ? instruction.Rest.Split(' ')[0].ToUpperInvariant() : instruction.Keyword;
        if (shown is "RUN" or "COPY" or "ADD" && instruction.Exec is null)
            instruction = instruction with { Documents = Documents(instruction, ref index), LastLine = Math.Min(index + 1, lines.Length) };
        InstructionChecks.Check(instruction, problems);
        if (instruction is { Keyword: "ONBUILD", Rest.Length: > 0 } && Parse(line, instruction.LastLine, instruction.Rest) is { } trigger)
        {
            if (trigger.Keyword is "ONBUILD")
                problems.Add(instruction, "Chaining ONBUILD via `ONBUILD ONBUILD` isn't allowed");
            else if (trigger.Keyword is "FROM" or "MAINTAINER")
                problems.Add(instruction, $"{trigger.Keyword} isn't allowed as an ONBUILD trigger");
            else
                InstructionChecks.Check(trigger with { Documents = instruction.Documents }, problems);
        }
        return instruction;
    }

    private ImmutableArray<HereDocument> Documents(Instruction instruction, ref int index)
    {
        var documents = HereDocument.Find(instruction.Rest, escape);
        if (documents.Length > MaxDocuments)
        {
            problems.Add(instruction, $"the instruction has more than {MaxDocuments} here-documents");
            index = lines.Length; // their lines are no instructions
            return [];
        }

        for (var i = 0; i < documents.Length; i++)
        {
            var (document, body) = (documents[i], new StringBuilder());
            while (true)
            {
                if (++index >= lines.Length)
                {
                    problems.Add(instruction, $"the here-document {document.Word} has no end: no line is {document.Name}", document.Word);
                    return documents;
                }
                if ((document.Chomps ? lines[index].TrimStart('\t') : lines[index]) == document.Name)
                    break;
                body.Append(lines[index]).Append('\n');
            }
            documents = documents.SetItem(i, document with { Lines = body.ToString() });
        }
        return documents;
    }

    private Instruction? Parse(int line, int last, string text)
    {
        var space = text.AsSpan().IndexOfAny(' ', '\t');
        var word = space < 0 ? text : text[..space];
        var keyword = word.ToUpperInvariant();
        if (!keywords.Contains(keyword))
        {
            problems.Add(line, $"unknown instruction: {word}{DockerfileSuggestions.Suggest(keyword, keywords)}", word);
            return null;
        }
        var (flags, rest) = keyword is "CMD" or "ENTRYPOINT" or "ENV" or "LABEL" or "SHELL" or "ONBUILD"
            ? (ImmutableArray<KeyValuePair<string, string>>.Empty, space < 0 ? "" : text[(space + 1)..].Trim())
            : InstructionFlags.Take(space < 0 ? "" : text[(space + 1)..].Trim(), escape);
        return new()
        {
            Line = line,
            LastLine = Math.Min(last, lines.Length),
            Keyword = keyword,
            Text = $"{keyword} {text[word.Length..].Trim()}".TrimEnd(),
            Flags = flags,
            Rest = rest,
            Exec = Array(rest),
            Escape = escape,
        };
    }
}
