namespace Orchestrator.Shared.Templates;

/// <summary>A part of a template: text, or an action in <c>{{ }}</c>.</summary>
internal abstract record TemplatePart;

/// <summary>The text outside a template's actions, which is printed as it is.</summary>
internal sealed record TextPart(string Text) : TemplatePart;

/// <summary>A template action that evaluates a pipeline and prints the value, unless the pipeline assigns it.</summary>
internal sealed record OutputPart(Pipeline Value) : TemplatePart;

/// <summary>A template's <c>if</c> action, with the parts of both branches.</summary>
internal sealed record IfPart(Pipeline Condition, IReadOnlyList<TemplatePart> Then, IReadOnlyList<TemplatePart> Otherwise) : TemplatePart;

/// <summary><c>with</c>: like <c>if</c>, but the value becomes the dot.</summary>
internal sealed record WithPart(Pipeline Value, IReadOnlyList<TemplatePart> Then, IReadOnlyList<TemplatePart> Otherwise) : TemplatePart;

/// <summary>A template's <c>range</c> action, which runs its body for each item, or its <c>else</c> branch if there are no items.</summary>
internal sealed record RangePart(
    string? Key, string? Item, Pipeline Over, IReadOnlyList<TemplatePart> Body, IReadOnlyList<TemplatePart> Otherwise) : TemplatePart;

/// <summary>A template's <c>break</c> or <c>continue</c> action, which ends this pass of the innermost <c>range</c>.</summary>
internal sealed record JumpPart(bool IsBreak) : TemplatePart;

/// <summary>A chain of template calls joined by <c>|</c>, each of which passes its value to the next.</summary>
/// <param name="Into">The variable to which the value is assigned. The value is then not printed.</param>
internal sealed record Pipeline(string? Into, IReadOnlyList<TemplateCall> Calls)
{
    /// <summary>The variable exists already (<c>=</c>), possibly outside of the current block.</summary>
    public bool IsReassignment { get; init; }
}

/// <summary>A function and its arguments, or one value.</summary>
internal sealed record TemplateCall(IReadOnlyList<TemplateOperand> Words);

/// <summary>One word of a template call: a function's name or a value.</summary>
internal abstract record TemplateOperand(int Column)
{
    /// <summary>The fields that are read from the value one after another, as in <c>.A.B</c>.</summary>
    public IReadOnlyList<(string Name, int Column)> Members { get; init; } = [];
}

/// <summary>The template's current value, written <c>.</c>, which is also the start of <c>.Field</c>.</summary>
internal sealed record DotOperand(int Column) : TemplateOperand(Column);

/// <summary>A reference to a template variable, such as <c>$name</c>.</summary>
internal sealed record VariableOperand(string Name, int Column) : TemplateOperand(Column);

/// <summary>A constant written in a template, such as a string, a number or a boolean.</summary>
internal sealed record LiteralOperand(object? Value, int Column) : TemplateOperand(Column);

/// <summary>The name of a template function, such as <c>json</c>.</summary>
internal sealed record FunctionOperand(string Name, int Column) : TemplateOperand(Column);

/// <summary>A pipeline in parentheses, whose value is used as an operand.</summary>
internal sealed record GroupOperand(Pipeline Inside, int Column) : TemplateOperand(Column);
