namespace Orchestrator.Shared.Model.Templates;

/// <summary>
/// Finds unknown functions and fields in all branches of a template without running it, so the time is linear in the template's length.
/// </summary>
/// <remarks>Null stands for a value whose fields are not known before the template runs.</remarks>
internal sealed class TemplateChecker(TemplateRecord root)
{
    /// <exception cref="TemplateException">A function or a field does not exist.</exception>
    internal void Check(IReadOnlyList<TemplatePart> parts, object? dot)
    {
        foreach (var part in parts)
        {
            switch (part)
            {
                case OutputPart output:
                    Check(output.Value, dot);
                    break;
                case IfPart choice:
                    Check(choice.Condition, dot);
                    Check(choice.Then, dot);
                    Check(choice.Otherwise, dot);
                    break;
                case WithPart with:
                    Check(with.Then, Check(with.Value, dot));
                    Check(with.Otherwise, dot);
                    break;
                case RangePart range:
                    Check(range.Over, dot);
                    Check(range.Body, null);
                    Check(range.Otherwise, dot);
                    break;
            }
        }
    }

    private object? Check(Pipeline pipeline, object? dot) =>
        pipeline.Calls.SelectMany(call => call.Words).Select(word => Check(word, dot)).ToList() is [var only] ? only : null;

    private object? Check(TemplateOperand operand, object? dot)
    {
        var value = operand switch
        {
            DotOperand => dot,
            VariableOperand { Name: "$" } => root,
            GroupOperand group => Check(group.Inside, dot),
            FunctionOperand function when !TemplateFunctions.Names.Contains(function.Name) =>
                throw TemplateFunctions.Unknown(function.Name, function.Column),
            _ => null,
        };
        foreach (var (name, column) in operand.Members)
            value = value is TemplateRecord or string ? TemplateValues.Member(value, name, column) : null;
        return value;
    }
}
