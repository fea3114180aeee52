using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Diagnostics;
using Orchestrator.Generator;

namespace Orchestrator.Tests.Unit.Architecture;

public sealed class LockInFinallyAnalyzerTests
{
    private static readonly MetadataReference Framework = MetadataReference.CreateFromFile(typeof(object).Assembly.Location);

    [Theory]
    [InlineData("lock (guard) count++;")]
    [InlineData("/* a comment */ lock(this) count++;")]
    [InlineData("count++; if (count > 1) { lock (guard) count++; }")]
    [InlineData("try { lock (guard) count++; } finally { count++; }")]
    [InlineData("using (guard.EnterScope()) count++;")]
    [InlineData("using var held = Hold();")]
    [InlineData("guard.Enter(); guard.Exit();")]
    [InlineData("Monitor.Enter(this); Monitor.Exit(this);")]
    public async Task A_lock_in_a_finally_block_is_an_error(string statements) =>
        Assert.Equal(["Error ORCH002"], await AnalyzeAsync($"try {{ await Task.Yield(); }} finally {{ {statements} }}"));

    [Theory]
    [InlineData("try { await Task.Yield(); lock (guard) count++; } finally { count++; }")]
    [InlineData("guard.Enter(); try { count++; } finally { guard.Exit(); }")]
    [InlineData("try { await Task.Yield(); } finally { Count(); void Count() { lock (guard) count++; } }")]
    [InlineData("try { await Task.Yield(); } finally { await Task.Run(() => { lock (guard) count++; }); }")]
    public async Task A_lock_elsewhere_or_in_a_called_method_is_allowed(string statements) => Assert.Empty(await AnalyzeAsync(statements));

    /// <summary>The result has the compiler's own errors too, so that a sample which does not compile cannot pass.</summary>
    private static async Task<IEnumerable<string>> AnalyzeAsync(string statements)
    {
        var source = CSharpSyntaxTree.ParseText($$"""
            using System.Threading;
            using System.Threading.Tasks;
            class Sample(Lock guard, int count)
            {
                Lock.Scope Hold() => guard.EnterScope();
                async Task RunAsync() { {{statements}} }
            }
            """);
        var found = await CSharpCompilation.Create("Sample", [source], [Framework], new(OutputKind.DynamicallyLinkedLibrary))
            .WithAnalyzers([new LockInFinallyAnalyzer()]).GetAllDiagnosticsAsync();
        return found.Where(one => one.Severity == DiagnosticSeverity.Error).Select(one => $"{one.Severity} {one.Id}");
    }
}
