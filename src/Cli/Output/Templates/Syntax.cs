namespace Orchestrator.Cli.Output.Templates;

/// <summary>A part of a template: text, or an action in <c>{{ }}</c>.</summary>
internal abstract record TemplatePart;

internal sealed record TextPart(string Text) : TemplatePart;

internal sealed record OutputPart(Pipeline Value) : TemplatePart;

internal sealed record IfPart(Pipeline Condition, IReadOnlyList<TemplatePart> Then, IReadOnlyList<TemplatePart> Otherwise) : TemplatePart;

/// <summary><c>with</c>: like <c>if</c>, but the value becomes the dot.</summary>
internal sealed record WithPart(Pipeline Value, IReadOnlyList<TemplatePart> Then, IReadOnlyList<TemplatePart> Otherwise) : TemplatePart;

internal sealed record RangePart(
    string? Key, string? Item, Pipeline Over, IReadOnlyList<TemplatePart> Body, IReadOnlyList<TemplatePart> Otherwise) : TemplatePart;

/// <param name="Into">The variable to which the value is assigned. The value is then not printed.</param>
internal sealed record Pipeline(string? Into, IReadOnlyList<TemplateCall> Calls);

/// <summary>A function and its arguments, or one value.</summary>
internal sealed record TemplateCall(IReadOnlyList<TemplateOperand> Words);

internal abstract record TemplateOperand(int Column)
{
    /// <summary>The fields that are read from the value one after another, as in <c>.A.B</c>.</summary>
    public IReadOnlyList<(string Name, int Column)> Members { get; init; } = [];
}

internal sealed record DotOperand(int Column) : TemplateOperand(Column);

internal sealed record VariableOperand(string Name, int Column) : TemplateOperand(Column);

internal sealed record LiteralOperand(object? Value, int Column) : TemplateOperand(Column);

internal sealed record FunctionOperand(string Name, int Column) : TemplateOperand(Column);

internal sealed record GroupOperand(Pipeline Inside, int Column) : TemplateOperand(Column);
