using System.Text;
using System.Text.Json;

namespace Orchestrator.Cli.Output.Templates;

/// <summary>A Go template (pkg.go.dev/text/template) over JSON, with docker's functions.</summary>
internal sealed class Template
{
    private readonly IReadOnlyList<TemplatePart> parts;

    private Template(IReadOnlyList<TemplatePart> parts) => this.parts = parts;

    /// <exception cref="TemplateException">The text is not a valid template.</exception>
    internal static Template Parse(string text) => new(TemplateParser.Parse(text));

    /// <exception cref="TemplateException">A field or function does not exist, or an argument has the wrong type.</exception>
    internal string Render(JsonElement data, Func<string, string>? escape = null) => Render((object)data, escape);

    /// <summary>
    /// Renders JSON of a known type. A field that the JSON leaves out is empty, and a field that the type does not have is an error.
    /// </summary>
    /// <param name="escape">Applied to each printed value, but not to the template's own text.</param>
    internal string Render(TypedJson data, Func<string, string>? escape = null) => Render((object)data, escape);

    private string Render(object data, Func<string, string>? escape)
    {
        var run = new Run(data, escape ?? (static text => text));
        run.Write(parts, data);
        return run.Text.ToString();
    }

    private sealed class Run(object root, Func<string, string> escape)
    {
        private readonly List<(string Name, object? Value)> variables = [("$", root)];
        private readonly RenderBudget budget = new();

        internal StringBuilder Text { get; } = new();

        internal void Write(IReadOnlyList<TemplatePart> parts, object? dot)
        {
            var scope = variables.Count;
            foreach (var part in parts)
            {
                switch (part)
                {
                    case TextPart text:
                        Text.Append(budget.Count(text.Text));
                        break;
                    case OutputPart output:
                        var value = Value(output.Value, dot);
                        if (output.Value.Into is null)
                            Text.Append(budget.Count(escape(TemplateValues.Print(value))));
                        break;
                    case IfPart choice:
                        Write(TemplateValues.IsTrue(Value(choice.Condition, dot)) ? choice.Then : choice.Otherwise, dot);
                        break;
                    case WithPart with:
                        var inner = Value(with.Value, dot);
                        if (TemplateValues.IsTrue(inner))
                            Write(with.Then, inner);
                        else
                            Write(with.Otherwise, dot);
                        break;
                    case RangePart range:
                        Range(range, dot);
                        break;
                }
            }
            variables.RemoveRange(scope, variables.Count - scope);
        }

        private void Range(RangePart range, object? dot)
        {
            var any = false;
            foreach (var (key, item) in TemplateValues.Items(Value(range.Over, dot)))
            {
                any = true;
                budget.Step();
                var scope = variables.Count;
                if (range.Key is not null)
                    variables.Add((range.Key, key));
                if (range.Item is not null)
                    variables.Add((range.Item, item));
                Write(range.Body, item);
                variables.RemoveRange(scope, variables.Count - scope);
            }
            if (!any)
                Write(range.Otherwise, dot);
        }

        private object? Value(Pipeline pipeline, object? dot)
        {
            object? value = null;
            for (var i = 0; i < pipeline.Calls.Count; i++)
                value = Value(pipeline.Calls[i], dot, i > 0, value);
            if (pipeline.Into is { } name)
                variables.Add((name, value));
            return value;
        }

        private object? Value(TemplateCall call, object? dot, bool piped, object? previous)
        {
            budget.Step();
            var first = call.Words[0];
            var arguments = call.Words.Skip(1).Select(w => Value(w, dot)).ToList();
            if (piped)
                arguments.Add(previous);
            if (first is FunctionOperand function)
                return TemplateFunctions.Call(function.Name, arguments, function.Column, budget);
            if (arguments.Count == 0)
                return Value(first, dot);
            if (first is DotOperand { Members: [("Label", _)] } && arguments is [string label])
                return TemplateValues.Label(dot, label);
            throw new TemplateException(first.Column, "a value takes no arguments");
        }

        private object? Value(TemplateOperand operand, object? dot)
        {
            budget.Column = operand.Column;
            budget.Step(1 + operand.Members.Count);
            var value = operand switch
            {
                DotOperand => dot,
                LiteralOperand literal => literal.Value,
                VariableOperand variable => Variable(variable),
                GroupOperand group => Value(group.Inside, dot),
                FunctionOperand function => TemplateFunctions.Call(function.Name, [], function.Column, budget),
                _ => throw new System.Diagnostics.UnreachableException(),
            };
            foreach (var (name, column) in operand.Members)
                value = TemplateValues.Member(value, name, column);
            return value;
        }

        private object? Variable(VariableOperand variable)
        {
            var i = variables.FindLastIndex(v => v.Name == variable.Name);
            return i >= 0 ? variables[i].Value : throw new TemplateException(variable.Column, $"undefined variable '{variable.Name}'");
        }
    }
}
