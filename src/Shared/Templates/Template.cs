using System.Text;
using System.Text.Json;

namespace Orchestrator.Shared.Templates;

/// <summary>A Go template (pkg.go.dev/text/template) with docker's functions: <c>--format</c>, and the templates of services.</summary>
public sealed class Template
{
    private readonly IReadOnlyList<TemplatePart> parts;

    private Template(IReadOnlyList<TemplatePart> parts) => this.parts = parts;

    /// <exception cref="TemplateException">The text is not a valid template.</exception>
    public static Template Parse(string text) => new(TemplateParser.Parse(text));

    /// <exception cref="TemplateException">A field or function does not exist, or an argument has the wrong type.</exception>
    public string Render(JsonElement data, Func<string, string>? escape = null) => Render((object)data, escape);

    /// <summary>
    /// Renders JSON of a known type. A field that the JSON leaves out is empty, and a field that the type does not have is an error.
    /// </summary>
    /// <param name="escape">Applied to each printed value, but not to the template's own text.</param>
    public string Render(TypedJson data, Func<string, string>? escape = null) => Render((object)data, escape);

    /// <param name="budget">May be shared by several templates.</param>
    /// <param name="lookups">More functions, by name.</param>
    /// <exception cref="TemplateException">A field or function does not exist, or an argument has the wrong type.</exception>
    public string Render(TemplateRecord data, RenderBudget budget, IReadOnlyDictionary<string, TemplateLookup>? lookups = null) =>
        new Run(data, static text => text, budget, lookups).Render(parts);

    /// <summary>Checks the names of functions and fields, also in branches that this data would not take.</summary>
    /// <exception cref="TemplateException">A field or function does not exist.</exception>
    public void Check(TemplateRecord data) => new TemplateChecker(data).Check(parts, data);

    private string Render(object data, Func<string, string>? escape) =>
        new Run(data, escape ?? (static text => text), new(), null).Render(parts);

    private sealed class Run(
        object root, Func<string, string> escape, RenderBudget budget, IReadOnlyDictionary<string, TemplateLookup>? lookups)
    {
        private readonly List<(string Name, object? Value)> variables = [("$", root)];

        private StringBuilder Text { get; } = new();

        internal string Render(IReadOnlyList<TemplatePart> parts)
        {
            Write(parts, variables[0].Value);
            return Text.ToString();
        }

        /// <summary>Returns the <c>break</c> or <c>continue</c> that has ended the parts early, if any.</summary>
        private JumpPart? Write(IReadOnlyList<TemplatePart> parts, object? dot)
        {
            var scope = variables.Count;
            JumpPart? jump = null;
            for (var i = 0; i < parts.Count && jump is null; i++)
            {
                switch (parts[i])
                {
                    case TextPart text:
                        Text.Append(budget.Count(text.Text));
                        break;
                    case OutputPart output:
                        var value = Value(output.Value, dot);
                        if (output.Value.Into is null)
                            Text.Append(budget.Count(escape(TemplateValues.Print(value))));
                        break;
                    case var block:
                        jump = WriteBlock(block, dot);
                        break;
                }
            }
            EndScope(scope);
            return jump;
        }

        /// <summary>A variable that the block's own pipeline declares ends with the block.</summary>
        private JumpPart? WriteBlock(TemplatePart block, object? dot)
        {
            var scope = variables.Count;
            var jump = block switch
            {
                IfPart choice => Write(TemplateValues.IsTrue(Value(choice.Condition, dot)) ? choice.Then : choice.Otherwise, dot),
                WithPart with => Value(with.Value, dot) is var inner && TemplateValues.IsTrue(inner)
                    ? Write(with.Then, inner)
                    : Write(with.Otherwise, dot),
                RangePart range => Range(range, dot),
                JumpPart own => own,
                _ => throw new System.Diagnostics.UnreachableException(),
            };
            EndScope(scope);
            return jump;
        }

        private JumpPart? Range(RangePart range, object? dot)
        {
            var any = false;
            var over = Value(range.Over, dot);
            budget.Step(over is IReadOnlyDictionary<string, string> ? TemplateValues.Weight(over) : 0); // it is sorted before a break
            foreach (var (key, item) in TemplateValues.Plain(over) is long n ? TemplateValues.Numbers(n) : TemplateValues.Items(over))
            {
                any = true;
                budget.Step();
                var scope = variables.Count;
                if (range.Key is not null)
                    variables.Add((range.Key, key));
                if (range.Item is not null)
                    variables.Add((range.Item, item));
                var jump = Write(range.Body, item);
                EndScope(scope);
                if (jump is { IsBreak: true })
                    break;
            }
            return any ? null : Write(range.Otherwise, dot);
        }

        private void EndScope(int scope) => variables.RemoveRange(scope, variables.Count - scope);

        private object? Value(Pipeline pipeline, object? dot)
        {
            object? value = null;
            for (var i = 0; i < pipeline.Calls.Count; i++)
                value = Value(pipeline.Calls[i], dot, i > 0, value);
            if (pipeline is { Into: { } known, IsReassignment: true })
                variables[IndexOf(known, budget.Column)] = (known, value);
            else if (pipeline.Into is { } name)
                variables.Add((name, value));
            return value;
        }

        private object? Value(TemplateCall call, object? dot, bool piped, object? previous)
        {
            budget.Step();
            var first = call.Words[0];
            var arguments = new List<object?>();
            foreach (var word in call.Words.Skip(1))
            {
                arguments.Add(Value(word, dot));
                // As in Go, "and" and "or" evaluate no argument after the one that decides.
                if (first is FunctionOperand { Name: "and" or "or" } logic && TemplateValues.IsTrue(arguments[^1]) == (logic.Name == "or"))
                    break;
            }
            if (piped)
                arguments.Add(previous);
            if (first is FunctionOperand function)
                return Call(function, arguments);
            if (arguments.Count == 0)
                return Value(first, dot);
            if (first is DotOperand { Members: [("Label", _)] } && arguments is [string label])
                return TemplateValues.Label(dot, label);
            throw new TemplateException(first.Column, "a value takes no arguments");
        }

        private object? Value(TemplateOperand operand, object? dot)
        {
            budget.Column = operand.Column;
            budget.Step(1 + operand.Members.Sum(member => 1L + (member.Name.Length / 64)));
            var value = operand switch
            {
                DotOperand => dot,
                LiteralOperand literal => literal.Value,
                VariableOperand variable => variables[IndexOf(variable.Name, variable.Column)].Value,
                GroupOperand group => Value(group.Inside, dot),
                FunctionOperand function => Call(function, []),
                _ => throw new System.Diagnostics.UnreachableException(),
            };
            foreach (var (name, column) in operand.Members)
                value = TemplateValues.Member(value, name, column);
            return value;
        }

        private object? Call(FunctionOperand function, List<object?> arguments)
        {
            var (name, column) = (function.Name, function.Column);
            if (lookups?.GetValueOrDefault(name) is not { } lookup)
                return TemplateFunctions.Call(name, arguments, column, budget);
            return arguments is [string key]
                ? budget.Count(lookup(budget.Count(key), column))
                : throw new TemplateException(column, $"{name} takes one name in quotes, as in {{{{ {name} \"NAME\" }}}}");
        }

        private int IndexOf(string variable, int column)
        {
            var i = variables.FindLastIndex(v => v.Name == variable);
            budget.Step((variables.Count - i) * (1L + (variable.Length / 64)) / 8);
            return i >= 0 ? i : throw new TemplateException(column, $"undefined variable '{variable}'");
        }
    }
}
