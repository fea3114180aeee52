using Orchestrator.Cli.Compose;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model.Changes;

namespace Orchestrator.Cli.Commands.Stacks;

/// <summary>Compose's override file. It may hold a developer's settings, so a stack that left it out must ask for it.</summary>
internal static class OverrideFile
{
    /// <summary>The name of the override file beside the first file; null if there is none.</summary>
    internal static string? Find(ComposeInputs inputs) => inputs.Files[0].Path is { } first
        ? StackFileNames.FindOverride(Path.GetFileName(first), name => File.Exists(Path.Combine(inputs.Folder, name)))
        : null;

    /// <summary>The stack with this deploy's choice for the next one. Without an override file there is no choice.</summary>
    internal static DeployedStack Record(DeployedStack stack, ComposeInputs inputs) => Find(inputs) is { } name
        ? stack with { ReadsOverride = inputs.Files.Any(file => file.Path == Path.GetFullPath(name, inputs.Folder)) }
        : stack;

    /// <summary>The stack's record of its files is the answer. A stack without that record has its answer in its labels.</summary>
    /// <param name="named">The inputs without the override file.</param>
    internal static IEnumerable<Question> Ask(ComposeInputs named, string name, DeployedStack stack, StackInputs? recorded)
    {
        var isAnswered = stack.Services.Count > 0 && (recorded is not { Files: [_, ..] files } || files.Contains(name));
        var without = $"orch stack deploy -c {named.Files[0].Name}";
        var text = $"this deploy would read {name}, which often has settings for development. To leave it out, run "
            + $"\"{without} {stack.Name}\". To read it from now on, run \"{without} -c {name} {stack.Name}\"";
        return isAnswered ? [] : [Question.About(QuestionCodes.OverrideRead, name, text)];
    }

    internal static string DescribeUnread(ComposeInputs inputs, string name, string stack) =>
        $"WARNING: {name} is not read, because stack {stack} was deployed without it. "
        + $"To read it from now on, deploy once with {string.Concat(inputs.Files.Select(file => $"-c {file.Name} "))}-c {name}";
}
