using Orchestrator.Cli.Compose.Conversion;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Cli.Compose.Questions;

/// <summary>Compares a stack's files with the record of its last deploy. Gives them their questions, and the next record.</summary>
internal static class FileQuestionPlan
{
    /// <param name="file">With its <see cref="ComposeFile.Inputs"/>.</param>
    /// <param name="inputs">Those from which the file was read.</param>
    internal static ComposeFile AddTo(ComposeFile file, ComposeInputs inputs, StackEnv stored)
    {
        var (stack, recorded) = (inputs.Deployed!, stored.Inputs ?? new());
        var (variables, spec) = (new VariableQuestionPlan(file, inputs, stored), StackConversion.Convert(file, stack.Name, prune: false));
        var ofSentinel = SentinelQuestionPlan.List(spec.Services).Select(question => new FileQuestion(question));
        file = file with { Questions = [.. variables.List(), .. ofSentinel] };
        if (recorded.HasAnswers != true)
            return file;
        List<string> own = [.. spec.Services.Select(service => service.Name), .. file.Disabled.Select(key => $"{stack.Name}_{key}")];
        var lost = ListLost(file.Inputs!.Files, own, recorded, stack);
        var local = file.Usage.ListValues().Where(pair => file.StoredValues.GetValueOrDefault(pair.Key) != pair.Value);
        return file with
        {
            LostServices = lost, FormerlySupplied = recorded.Supplied ?? [],
            Inputs = file.Inputs with
            {
                HasAnswers = true, Answers = recorded.Answers, Dialect = file.Dialect?.Value.Name,
                BacksUpAll = file.VolumeDefaults.ContainsKey(VolumeLabels.BackupTo) ? true : null,
                Supplied = variables.ListSupplied(), Services = [.. own, .. lost], LocalFields = LocalFieldFinder.Find(spec, local),
            },
        };
    }

    /// <summary>A stack may be deployed from several files in turn. Then the names of the files differ.</summary>
    private static List<string> ListLost(IReadOnlyList<string> files, List<string> own, StackInputs recorded, DeployedStack stack)
    {
        var areSameFiles = files is [not StackInputs.Unnamed, ..] && files.SequenceEqual(recorded.Files);
        return areSameFiles && recorded.Services is { } former
            ? [.. former.Except(own).Intersect(stack.Services.Select(service => service.Name))]
            : [];
    }
}
