using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Orchestrator.Generator.Style;

namespace Orchestrator.Tests.Unit.Architecture;

/// <summary>The compiler refuses what the baseline does not count. These tests also refuse a count that has become too high.</summary>
public sealed class StyleBaselineTests
{
    /// <summary>The limits of MA0051.</summary>
    private const int MaxLines = 60, MaxStatements = 40;

    [Fact]
    public void The_baseline_counts_exactly_the_long_methods_and_nested_conditionals()
    {
        var counted = StyleBaseline.Parse(File.ReadAllText(Checkout.At(StyleBaseline.FileName)));
        var found = Checkout.Sources("src").Concat(Checkout.Sources("tests"))
            .SelectMany(file => Violations(File.ReadAllText(file), Path.GetRelativePath(Checkout.At(""), file)))
            .ToLookup(violation => violation.Key, violation => violation.Place);

        var added = found.Where(member => member.Count() > counted.GetValueOrDefault(member.Key))
            .Select(member => $"{member.Key} {member.Count()}: rewrite it, at {string.Join(", ", member)}");
        var removed = counted.Keys.Where(key => found[key].Count() < counted[key])
            .Select(key => $"{key} {found[key].Count()}: lower its count in {StyleBaseline.FileName}; at 0, remove the line");
        var problems = string.Join('\n', added.Concat(removed));
        Assert.True(problems.Length == 0, problems);
    }

    [Theory]
    [InlineData("a ? 1 : 2", 0)]
    [InlineData("(a ? 1 : 2) + (b ? 1 : 2)", 0)]
    [InlineData("a ? Sum(item => item ? 1 : 2) : 3", 0)]
    [InlineData("a ? 1 : b ? 2 : 3", 1)]
    [InlineData("a ? Twice(b ? 1 : 2) : 3", 1)]
    [InlineData("a ? 1 : b ? 2 : c ? 3 : 4", 2)]
    public void Each_conditional_inside_another_counts(string expression, int count) => Assert.Equal(
        Enumerable.Repeat("ORCH002 Plan.Decide", count),
        Violations($"class Plan {{ int Decide() => {expression}; }}", "Plan.cs").Select(violation => violation.Key));

    private static IEnumerable<(string Key, string Place)> Violations(string text, string path)
    {
        var root = CSharpSyntaxTree.ParseText(text, new CSharpParseOptions(documentationMode: DocumentationMode.None)).GetRoot();
        foreach (var nested in NestedConditionalAnalyzer.Find(root))
            yield return (StyleBaseline.Key(StyleBaseline.NestedConditional, nested), Place(nested));
        foreach (var body in root.DescendantNodes().Where(node => IsBody(node) && IsLong(node)))
            yield return (StyleBaseline.Key(StyleBaseline.LongMethod, body), Place(body));

        string Place(SyntaxNode node) => $"{path}:{node.GetLocation().GetLineSpan().StartLinePosition.Line + 1}";
    }

    private static bool IsBody(SyntaxNode node) => node is BlockSyntax or ArrowExpressionClauseSyntax
        && node.Parent is MethodDeclarationSyntax or ConstructorDeclarationSyntax or LocalFunctionStatementSyntax
            or AccessorDeclarationSyntax;

    private static bool IsLong(SyntaxNode body)
    {
        var span = body.GetLocation().GetLineSpan();
        var statements = body.DescendantNodes()
            .Count(node => node is StatementSyntax and not (BlockSyntax or LocalFunctionStatementSyntax));
        return span.EndLinePosition.Line - span.StartLinePosition.Line > MaxLines || statements > MaxStatements;
    }
}
