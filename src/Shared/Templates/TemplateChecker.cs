namespace Orchestrator.Shared.Templates;

/// <summary>
/// Finds unknown functions and fields, and wrong numbers of arguments, in all branches of a template. It does not run the template, so the
/// time is linear in its length.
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
        pipeline.Calls.SelectMany(
            (call, at) => call.Words.Select((word, i) => Check(word, dot, i > 0 ? 0 : call.Words.Count - (at == 0 ? 1 : 0)))).ToList()
        is [var only] ? only : null;

    /// <param name="arguments">The number of values that follow the operand or are piped to it.</param>
    private object? Check(TemplateOperand operand, object? dot, int arguments)
    {
        CheckCall(operand, arguments);
        var value = operand switch
        {
            DotOperand => dot,
            VariableOperand { Name: "$" } => root,
            GroupOperand group => Check(group.Inside, dot),
            _ => null,
        };
        foreach (var (name, column) in operand.Members)
            value = value is TemplateRecord or string ? TemplateValues.Member(value, name, column) : null;
        return value;
    }

    private static void CheckCall(TemplateOperand operand, int arguments)
    {
        if (operand is not FunctionOperand { Name: var name })
        {
            if (arguments > 0)
                throw new TemplateException(operand.Column, "a value takes no arguments");
            return;
        }

        if (!TemplateFunctions.Arities.TryGetValue(name, out var arity))
            throw TemplateFunctions.Unknown(name, operand.Column);
        if (arguments < arity.Min || arguments > arity.Max)
            throw new TemplateException(operand.Column, $"wrong number of arguments for '{name}': {arguments}");
    }
}
