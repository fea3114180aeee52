using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Orchestrator.Generator.Style;

/// <summary>Refuses a conditional expression inside another one, also in a chain. The body of a lambda stands for itself.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class NestedConditionalAnalyzer : DiagnosticAnalyzer
{
    private static readonly DiagnosticDescriptor Rule = new(
        StyleBaseline.NestedConditional, "A conditional expression is nested",
        "This conditional expression is inside another one: use if, a switch expression or a variable", "Style",
        DiagnosticSeverity.Warning, isEnabledByDefault: true);

    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics => [Rule];

    public override void Initialize(AnalysisContext context)
    {
        context.EnableConcurrentExecution();
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.None);
        context.RegisterSyntaxTreeAction(file =>
        {
            foreach (var nested in Find(file.Tree.GetRoot(file.CancellationToken)))
                file.ReportDiagnostic(Diagnostic.Create(Rule, nested.GetLocation()));
        });
    }

    internal static IEnumerable<SyntaxNode> Find(SyntaxNode root) => root.DescendantNodes().Where(IsNested);

    private static bool IsNested(SyntaxNode node) => node is ConditionalExpressionSyntax
        && node.Ancestors().TakeWhile(outer => outer is not AnonymousFunctionExpressionSyntax).OfType<ConditionalExpressionSyntax>().Any();
}
