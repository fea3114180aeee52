using Orchestrator.Cli.Compose.Conversion;
using Orchestrator.Cli.Compose.Syntax;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Compose;

/// <summary>Supplies <c>COMPOSE_PROJECT_NAME</c> for one reading of a stack's files, unless the user has set it.</summary>
internal sealed class ProjectName(ComposeInputs inputs)
{
    internal const string Variable = "COMPOSE_PROJECT_NAME";

    /// <summary>The files have asked for the variable, and the user has not set it.</summary>
    internal bool IsSupplied { get; private set; }

    /// <summary>Only new services count: for the others, the manager refuses a change that leaves data behind.</summary>
    /// <param name="unnamed">The same file, read without the variable.</param>
    internal static ComposeFile WithOtherMounts(ComposeFile file, ComposeFile unnamed, DeployedStack stack)
    {
        var sources = ListMounts(file).Select(mount => mount.Source);
        return file with { MountsWithoutProjectName = [.. ListMounts(unnamed).ExceptBy(sources, m => m.Source, StringComparer.Ordinal)] };

        IEnumerable<Mount> ListMounts(ComposeFile one) => StackConversion.Convert(one, stack.Name, prune: false).Services
            .ExceptBy(stack.Services.Select(service => service.Name), service => service.Name, StringComparer.Ordinal)
            .SelectMany(service => service.TaskTemplate.ContainerSpec!.Mounts).Where(mount => mount.Source is not null);
    }

    internal Func<string, string?> AddTo(Func<string, string?> variables, ProblemList problems) =>
        name => name == Variable ? Choose(variables(name), problems) : variables(name);

    private string Choose(string? ofUser, ProblemList problems)
    {
        var stack = inputs.Deployed?.Name ?? inputs.Name;
        if (ofUser is not null)
        {
            if (stack is not null && stack != ofUser)
                problems.Warn($"{Variable} is set to '{ofUser}', not to '{stack}', so other stacks may share resources named after it.");
            return ofUser;
        }

        IsSupplied = true;
        if (stack is not null)
            return stack;
        problems.Warn($"The stack has no name, so {Variable} is the folder's name. A deploy uses the stack's name.");
        var folder = Path.GetFileName(Path.TrimEndingDirectorySeparator(inputs.Folder)).ToLowerInvariant();
        return string.Concat(folder.Where(c => char.IsAsciiLetterOrDigit(c) || c is '_' or '-')).TrimStart('_', '-');
    }
}
