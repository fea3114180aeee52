using System.Collections.Immutable;

namespace Orchestrator.Worker.Images.Build.Dockerfile;

/// <summary>Finds errors in the order of instructions, and divides the instructions into stages.</summary>
internal static class StageSplitter
{
    internal static void Check(ImmutableArray<Instruction> instructions, DockerfileProblems problems)
    {
        if (instructions.Length == 0 && problems.IsEmpty)
            problems.Add(1, "the Dockerfile cannot be empty: it is a file with no instructions");
        var from = instructions.FirstOrDefault(i => i.Keyword == "FROM");
        if (from is null && instructions.Length > 0)
            problems.Add(instructions[0], "no build stage: a Dockerfile must begin with FROM");
        foreach (var early in instructions.TakeWhile(i => i != from).Where(i => i.Keyword != "ARG" && from is not null))
            problems.Add(early, $"{early.Keyword} before the first FROM (only ARG is allowed there)");
        foreach (var instruction in instructions.Where(i => i.Keyword == "FROM"))
        {
            var words = InstructionWords.Split(instruction.Rest);
            if (words.Count is not (1 or 3) || (words.Count == 3 && !words[1].Equals("AS", StringComparison.OrdinalIgnoreCase)))
                problems.Add(instruction, "FROM requires an image: FROM IMAGE [AS NAME]");
            else if (words.Count == 3 && !IsStageName(words[2]))
                problems.Add(
                    instruction, $"invalid name for build stage: \"{words[2]}\" (a letter first, then letters, digits, _ . -)", words[2]);
        }
    }

    /// <summary>The ARGs before the first FROM, and the stages.</summary>
    internal static (ImmutableArray<Instruction> Globals, ImmutableArray<Stage> Stages) Divide(ImmutableArray<Instruction> instructions)
    {
        var stages = ImmutableArray.CreateBuilder<Stage>();
        var globals = instructions.TakeWhile(i => i.Keyword != "FROM").ToImmutableArray();
        for (var i = globals.Length; i < instructions.Length;)
        {
            var steps = instructions.Skip(i + 1).TakeWhile(s => s.Keyword != "FROM").ToImmutableArray();
            var words = InstructionWords.Split(instructions[i].Rest);
            stages.Add(new(stages.Count, words.Count == 3 ? words[2].ToLowerInvariant() : null, instructions[i], steps));
            i += 1 + steps.Length;
        }
        return (globals, stages.ToImmutable());
    }

    private static bool IsStageName(string name) =>
        char.IsAsciiLetter(name[0]) && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '_' or '.' or '-');
}
